import { readFileSync } from "node:fs";
import { isAbsolute } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import {
  isEngineAttached,
  isOfflineEvaluation,
  isStartedByEngine,
  readResourceState,
} from "../pulumiInternals";
import { getErrorMessage, getValue, GuardError, tryOrUndefined } from "../util";
import { Cluster } from "./cluster";

/** Whether this run of the program is a real deployment, and its connection to the cluster. */
export interface Connection {
  /** False under mocks, and while `manifests` or `diff` evaluate the program offline. */
  readonly isDeployment: boolean;
  readonly cluster?: Cluster | undefined;
}

/** Returns the value of a setting of the Kubernetes provider. */
type GetSetting = (name: string) => unknown;

const namespaceType = "kubernetes:core/v1:Namespace";
const readStackSetting: GetSetting = (name) => new pulumi.Config("kubernetes").get(name);

/** Connects to the cluster of a component's Kubernetes provider. If that fails, it warns and returns no client. */
export async function connectToCluster(component: pulumi.Resource): Promise<Connection> {
  if (!isEngineAttached() || (await isOfflineEvaluation())) {
    if (!component.getProvider(namespaceType)) warnOfClientSideApply(readStackSetting);
    return { isDeployment: false };
  }
  let getSetting: GetSetting | undefined;
  try {
    getSetting = await readProviderSettings(component);
    if (!getSetting || getSetting("renderYamlToDirectory")) return { isDeployment: true };
    warnOfClientSideApply(getSetting);
    return { isDeployment: true, cluster: await openCluster(getSetting) };
  } catch (error) {
    const reason = getErrorMessage(error).replace(/\.$/, "");
    const skips =
      getSetting?.("skipUpdateUnreachable") ?? process.env["PULUMI_K8S_SKIP_UPDATE_UNREACHABLE"];
    if (skips === true || skips === "true") {
      throw new GuardError(
        "ClusterUnreachable",
        `The cluster can't be read (${reason}), and with skipUpdateUnreachable, Pulumi would report changes that it hasn't made. Restore access to the cluster, or remove that setting of the Kubernetes provider.`,
      );
    }
    // Don't attach the warning to the component: its registration waits for this connection, which would deadlock.
    void pulumi.log.warn(
      `The checks that read the cluster are skipped, and volumes aren't protected against the deletion of their namespace: ${reason}.`,
    );
    return { isDeployment: true };
  }
}

function warnOfClientSideApply(getSetting: GetSetting): void {
  const setting =
    getSetting("enableServerSideApply") ?? process.env["PULUMI_K8S_ENABLE_SERVER_SIDE_APPLY"];
  if (setting !== false && setting !== "false") return;
  void pulumi.log.warn(
    "With enableServerSideApply: false, the Kubernetes provider rejects the component's patches. Remove that setting, or give the component a provider without it.",
  );
}

/** Returns the provider's settings, or undefined if a preview doesn't know them yet. */
async function readProviderSettings(component: pulumi.Resource): Promise<GetSetting | undefined> {
  const provider = component.getProvider(namespaceType);
  if (provider === undefined) return readStackSetting;
  // Query the engine for the settings, because a component in a plugin gets only a reference to the provider.
  const state = await readResourceState(provider.urn);
  // Don't connect if a provider setting is unknown, because Pulumi then also previews without the cluster.
  if (state === undefined) return undefined;
  return (name) => getValue(state, name);
}

async function openCluster(getSetting: GetSetting): Promise<Cluster> {
  // Import the Kubernetes client lazily, because only a real deployment needs it.
  const kubeClient = await import("../kubeClient/index.js");
  const settings = kubeClient.collectProviderSettings(getSetting);
  const { kubeconfig = "" } = settings;
  const isSelfContained = isAbsolute(kubeconfig) || /^~\/|[\n{]/.test(kubeconfig);
  // A program that the engine starts inherits KUBECONFIG, as the provider does. The engine of an inline program may
  // have another one, and the guards must never act on the wrong cluster.
  if (!isSelfContained && !isStartedByEngine()) {
    throw new Error(
      "an inline program can't tell which kubeconfig the provider uses. Set `kubernetes:kubeconfig`, or a provider's `kubeconfig`, to the content or an absolute path",
    );
  }
  const env = (isStartedByEngine() ? readInitialEnvironment() : undefined) ?? process.env;
  const context = kubeClient.resolveKubeContext(settings, { cwd: initialDirectory, env });
  const cluster = Cluster.over(await kubeClient.RestClient.open(context));
  const { status } = await cluster.request("GET", "/api");
  if (status === 401) throw new Error("the API server rejected the credentials of the kubeconfig");
  if (status !== 200 && status !== 403) {
    throw new Error(`the API server responded with HTTP ${status}`);
  }
  return cluster;
}

// The provider doesn't notice if the program changes its own directory or variables, as dotenv does with KUBECONFIG.
const initialDirectory = process.cwd();

/** Returns the variables that this process was started with. Only Linux keeps them. */
function readInitialEnvironment(): NodeJS.ProcessEnv | undefined {
  const variables = tryOrUndefined(() => readFileSync("/proc/self/environ", "utf8").split("\0"));
  const entries = variables?.map((variable) => variable.split(/=(.*)/s, 2));
  return entries && (Object.fromEntries(entries.filter(([name]) => name)) as NodeJS.ProcessEnv);
}
