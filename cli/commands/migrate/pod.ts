import { setTimeout as sleep } from "node:timers/promises";
import { CodedError } from "../../../components/util";
import { entrypoint } from "../../lib/frontend/entrypoint";
import type { KubeApi, ObjectRef } from "../../lib/kubernetes/client";
import { isTerminating } from "../../lib/kubernetes/objects";
import { diagnosePod, getStartBlocker } from "../../lib/kubernetes/pods";
import type { Log } from "../../lib/kubernetes/streams";
import { getString, type JsonObject } from "../../lib/util/json";
import type { Program } from "./program";

/** Returns the image's command `migration` in a container. */
export function openContainer(api: KubeApi, pod: ObjectRef, container: string): Program {
  return {
    place: `pod ${pod.name}`,
    run: (args, streams) => api.run(pod, container, [entrypoint, "migration", ...args], streams),
  };
}

const blockedSeconds = 300;

/** Polls a pod until `check` returns a result. Throws if the pod has failed, or is missing or blocked for 5 minutes. */
export async function waitForPod<T>(
  api: KubeApi,
  ref: ObjectRef,
  log: Log,
  check: (pod: JsonObject) => Promise<T | undefined> | T | undefined,
): Promise<T> {
  const reported = new Set<string>();
  let since = Date.now();
  for (;;) {
    await sleep(250);
    const pod = await api.find(ref);
    const isPresent = pod !== undefined && !isTerminating(pod);
    const result = isPresent ? await check(pod) : undefined;
    if (result !== undefined) return result;
    const problem = isPresent ? diagnosePod(pod) : undefined;
    const blocker = isPresent ? getStartBlocker(problem) : "it is missing, or still terminating";
    // A terminating pod may wait for running operations until the end of its grace period.
    const mayDrain = Date.parse(getString(pod, "metadata", "deletionTimestamp") ?? "") > Date.now();
    if (blocker === undefined || mayDrain) since = Date.now();
    const seconds = (Date.now() - since) / 1000;
    if (problem?.state === "failed" || seconds > blockedSeconds) {
      const message = `Pod ${ref.name} in namespace ${ref.namespace ?? ""} doesn't start: ${blocker ?? problem?.text ?? ""}`;
      throw new CodedError("MigrationFailed", message);
    }
    if (blocker === undefined || seconds < 20 || reported.has(blocker)) continue;
    reported.add(blocker);
    log(`Waiting for pod ${ref.name}: ${blocker}`);
  }
}
