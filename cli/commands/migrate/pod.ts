import { CodedError, poll } from "../../../components/util";
import { entrypoint } from "../../lib/frontend/entrypoint";
import { BlockedPodTimer } from "../../lib/kubernetes/blockedPodTimer";
import type { KubeApi, ObjectRef } from "../../lib/kubernetes/client";
import type { Pod } from "../../lib/kubernetes/kinds";
import { isTerminating } from "../../lib/kubernetes/objects";
import { diagnosePod, getStartBlocker } from "../../lib/kubernetes/pods";
import type { Log } from "../../lib/kubernetes/streams";
import type { Program } from "./program";

/** Returns the image's command `migration` in a container. */
export function openContainer(api: KubeApi, pod: ObjectRef, container: string): Program {
  return {
    place: `pod ${pod.name}`,
    run: (args, streams) => api.run(pod, container, [entrypoint, "migration", ...args], streams),
  };
}

/** Polls a pod until `check` returns a result. Throws if the pod has failed, or is missing or blocked for 5 minutes. */
export function waitForPod<T>(
  api: KubeApi,
  ref: ObjectRef<"Pod">,
  log: Log,
  check: (pod: Pod) => Promise<T | undefined> | T | undefined,
): Promise<T> {
  const timer = new BlockedPodTimer(
    (blocker) => {
      log(`Waiting for pod ${ref.name}: ${blocker}`);
    },
    { quietSeconds: 20 },
  );
  return poll(250, async () => {
    const pod = await api.find(ref);
    const isPresent = pod !== undefined && !isTerminating(pod);
    const result = isPresent ? await check(pod) : undefined;
    if (result !== undefined) return result;
    const problem = isPresent ? diagnosePod(pod) : undefined;
    const blocker = isPresent ? getStartBlocker(problem) : "it is missing, or still terminating";
    // A terminating pod may wait for running operations until the end of its grace period.
    const mayDrain = Date.parse(pod?.metadata?.deletionTimestamp ?? "") > Date.now();
    if (problem?.state !== "failed" && !timer.hasExpired(mayDrain ? undefined : blocker)) {
      return undefined;
    }
    const message = `Pod ${ref.name} in namespace ${ref.namespace ?? ""} doesn't start: ${blocker ?? problem?.text ?? ""}`;
    throw new CodedError("MigrationFailed", message);
  });
}
