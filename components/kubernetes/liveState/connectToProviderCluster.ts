import * as pulumi from "@pulumi/pulumi";
import { getErrorMessage } from "../../util";
import { isEngineAttached, stringAt, valueAt } from "../../validation";
import { Cluster } from "./clusterClient";

/** Whether this run of the program is a real deployment, and its connection to the cluster. */
export interface Connection {
  /** False under mocks, and while `manifests` or `diff` evaluate the program offline. */
  readonly isDeployment: boolean;
  readonly cluster?: Cluster | undefined;
}

/** Settings of the Kubernetes provider that select the cluster. */
const settingNames = ["kubeconfig", "context", "cluster", "renderYamlToDirectory"] as const;
type ProviderSettings = Partial<Record<(typeof settingNames)[number], string>>;

/** Connects to the cluster of a component's Kubernetes provider. If that fails, it warns and returns no client. */
export async function connectToCluster(component: pulumi.Resource): Promise<Connection> {
  if (!isEngineAttached() || (await isOfflineEvaluation())) return { isDeployment: false };
  try {
    const settings = await readProviderSettings(component);
    if (settings === undefined || settings.renderYamlToDirectory) return { isDeployment: true };
    return { isDeployment: true, cluster: await openCluster(settings) };
  } catch (error) {
    const reason = getErrorMessage(error).replace(/\.$/, "");
    // Don't attach the warning to the component: its registration waits for this connection, which would deadlock.
    void pulumi.log.warn(
      `The checks that read the cluster are skipped, and volumes aren't protected against the deletion of their namespace: ${reason}.`,
    );
    return { isDeployment: true };
  }
}

// Detects offline evaluation by querying a custom feature, which the real Pulumi engine reports as unsupported.
async function isOfflineEvaluation(): Promise<boolean> {
  const monitor = pulumi.runtime.getMonitor();
  if (monitor === undefined) return true;
  // Imported lazily, because the CLI loads this module and must start without the SDK.
  const { default: messages } = await import("@pulumi/pulumi/proto/resource_pb.js");
  const request = new messages.SupportsFeatureRequest().setId("offlineEvaluation");
  return new Promise((resolve) => {
    monitor.supportsFeature(request, (error, response) => {
      resolve(!error && response.getHassupport());
    });
  });
}

/** Returns the provider's settings, or undefined if a preview doesn't know them yet. */
async function readProviderSettings(
  component: pulumi.Resource,
): Promise<ProviderSettings | undefined> {
  const provider = component.getProvider("kubernetes:core/v1:Namespace");
  if (provider === undefined) {
    const config = new pulumi.Config("kubernetes");
    return Object.fromEntries(settingNames.map((name) => [name, config.get(name)]));
  }
  // Query the engine for the settings, because a component in a plugin gets only a reference to the provider.
  const found: unknown = await pulumi.runtime.invoke("pulumi:pulumi:getResource", {
    urn: provider.urn,
  });
  const state = valueAt(found, ["state"]);
  // Don't connect if a provider setting is unknown, because Pulumi then also previews without the cluster.
  if (state === undefined || pulumi.containsUnknowns(state)) return undefined;
  return Object.fromEntries(settingNames.map((name) => [name, stringAt(state, [name])]));
}

async function openCluster({ kubeconfig, context, cluster }: ProviderSettings): Promise<Cluster> {
  if (!kubeconfig && !isStartedByEngine()) {
    throw new Error(
      "an inline program can't tell which kubeconfig the provider uses. Set `kubernetes:kubeconfig`, or pass a provider with `kubeconfig`",
    );
  }
  // Import the Kubernetes client lazily, because only a real deployment needs it.
  const { openRestClient } = await import("../../kubeClient/index.js");
  const settings = {
    kubeconfig: kubeconfig || undefined,
    context: context || undefined,
    cluster: cluster || undefined,
  };
  const request = await openRestClient(settings, { cwd: process.cwd(), env: process.env });
  const { status } = await request("GET", "/api");
  if (status === 401) throw new Error("the API server rejected the credentials of the kubeconfig");
  return new Cluster(request);
}

/**
 * Returns true for a program or plugin that inherits KUBECONFIG from the engine, as the provider does. The engine of an
 * inline Automation API program may have another one, and the guards must never act on the wrong cluster.
 */
function isStartedByEngine(): boolean {
  const hasEngineAddress = process.argv.some((argument) => /^127\.0\.0\.1:\d+$/.test(argument));
  return hasEngineAddress || process.env["PULUMI_NODEJS_ENGINE"] !== undefined;
}
