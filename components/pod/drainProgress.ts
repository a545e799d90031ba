import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import {
  type Cluster,
  connectToNamespace,
  getApiPath,
  getObjectPath,
  getSelectorLabels,
  type Scope,
} from "../kubernetes";
import { getArray, getString } from "../util";
import { beforeCreate, mergeHooks, onFailure } from "../validation";

/** A line that the drain of a terminating pod has logged. */
export interface DrainMessage {
  readonly severity: "info" | "warn";
  readonly text: string;
}

/** Creates hooks for the start Job that log what a terminating pod waits for, until `stop` is called. */
export function createDrainProgress(scope: Scope, seconds: number) {
  const controller = new AbortController();
  const stop = (): void => {
    controller.abort();
  };
  const hooks = mergeHooks(
    beforeCreate(`${scope.name}-shows-drain`, async () => {
      const live = pulumi.runtime.isDryRun() ? undefined : await connectToNamespace(scope);
      if (live) void logDrains(scope, live, seconds, controller.signal);
    }),
    onFailure(`${scope.name}-stops-showing-drain`, stop),
  );
  return { hooks, stop };
}

async function logDrains(
  scope: Scope,
  { cluster, namespace }: { readonly cluster: Cluster; readonly namespace: string },
  seconds: number,
  signal: AbortSignal,
): Promise<void> {
  const logged = new Set<string>();
  const deadline = performance.now() + seconds * 1000;
  while (!signal.aborted && performance.now() < deadline) {
    for (const { severity, text } of await readDrainMessages(cluster, scope.name, namespace)) {
      // Progress is a status message, which the summary omits.
      const isStatus = severity === "info";
      if (!logged.has(text)) {
        await pulumi.log[severity](text, scope.opts.parent, undefined, isStatus);
      }
      logged.add(text);
    }
    await setTimeout(1000, undefined, { ref: false });
  }
}

/** Reads the latest drain message of each terminating pod. Omits pods whose log can't be read. */
export async function readDrainMessages(
  cluster: Pick<Cluster, "get">,
  name: string,
  namespace: string,
): Promise<DrainMessage[]> {
  const read = async (path: string, query: Record<string, string>): Promise<unknown> => {
    const lookup = await cluster.get(`${path}?${new URLSearchParams(query).toString()}`);
    return lookup.status === "found" ? lookup.object : undefined;
  };
  const labels = Object.entries(getSelectorLabels({ name }));
  const pods = await read(getApiPath({ apiVersion: "v1", kind: "Pod", namespace }), {
    labelSelector: labels.map((label) => label.join("=")).join(","),
  });
  const messages = getArray(pods, "items")
    .filter((pod) => getString(pod, "metadata", "deletionTimestamp") !== undefined)
    .map(async (pod): Promise<DrainMessage[]> => {
      const podName = getString(pod, "metadata", "name") ?? "";
      const path = `${getObjectPath("Pod", podName, namespace)}/log`;
      const log = await read(path, { container: "oned", sinceSeconds: "20" });
      // Tenants can write to this log too, so only a drain's characters reach the terminal.
      const lines =
        typeof log === "string" ? log.matchAll(/^drain: (warning: )?([\w (),.]+)$/gm) : [];
      return [...lines].slice(-1).map(([, warning, text = ""]) => ({
        severity: warning === undefined ? "info" : "warn",
        text: `Draining ${podName}: ${text}`,
      }));
    });
  return (await Promise.all(messages)).flat();
}
