import { setTimeout } from "node:timers/promises";
import type { KubeApi } from "../kubernetes/client";
import { getInstanceName, isLeaderPod } from "../kubernetes/frontEnd";
import type { Pod } from "../kubernetes/kinds";
import { getObjectKey, isTerminating, getName } from "../kubernetes/objects";
import { isReady } from "../kubernetes/pods";
import type { StateResource } from "../pulumi/state/deployment";
import { listStateFrontEnds } from "../pulumi/state/state";

/** The effect of an update on a front-end's availability. */
export interface Downtime {
  /** Name of the front-end. */
  readonly name: string;
  /** True if the first pod was replaced. */
  readonly restarted: boolean;
  /** Longest period without a ready leader. */
  readonly seconds: number;
}

/**
 * Starts polling the front-ends among the given state resources. Returns a function that stops polling and reports the
 * downtime. Front-ends that are unavailable from the start are skipped.
 */
export async function monitorDowntime(
  api: KubeApi,
  resources: readonly Pick<StateResource, "inputs">[],
): Promise<() => Promise<Downtime[]>> {
  const controller = new AbortController();
  const started = listStateFrontEnds(resources).map(async (statefulSet) => {
    const { name, namespace } = getObjectKey(statefulSet);
    const readPods = () => listReplicaPods(api, name, namespace);
    const pods = await readPods();
    if (!isServing(pods)) return [];
    const downtime = measureDowntime(async () => {
      const current = await readPods();
      return isServing(current) || (await isDraining(api, current));
    }, controller.signal);
    return async (): Promise<Downtime> => {
      const seconds = await downtime;
      const restarted = getFirstPodUid(await readPods()) !== getFirstPodUid(pods);
      return { name, restarted, seconds };
    };
  });
  const reporters = (await Promise.all(started)).flat();
  return () => {
    controller.abort();
    return Promise.all(reporters.map((report) => report()));
  };
}

async function measureDowntime(isUp: () => Promise<boolean>, signal: AbortSignal) {
  let [lastReady, longest] = [performance.now(), 0];
  while (!signal.aborted) {
    try {
      const isReachable = await isUp();
      const now = performance.now();
      if (isReachable) lastReady = now;
      longest = Math.max(longest, now - lastReady);
    } catch {
      // A transient API server error doesn't mean that the front-end is down.
    }
    await setTimeout(500, undefined, { signal }).catch(() => undefined);
  }
  return longest / 1000;
}

/** Returns true if a pod serves clients. Readiness isn't enough, because followers are ready too. */
function isServing(pods: readonly Pod[]): boolean {
  // A terminating single replica only looks ready. With several, a terminating leader serves until the handover.
  const serving = pods.length === 1 ? pods.filter((pod) => !isTerminating(pod)) : pods;
  return serving.some((pod) => isReady(pod) && isLeaderPod(pod));
}

/** Returns true if a terminating single replica still serves, because its drain holds the lock. */
async function isDraining(api: KubeApi, [pod, ...others]: readonly Pod[]): Promise<boolean> {
  if (pod === undefined || others.length > 0 || !isTerminating(pod)) return false;
  const ref = { apiVersion: "v1", kind: "Pod", ...getObjectKey(pod) };
  const script = "{ flock --shared --nonblock 0 || echo locked; } </run/one/public/draining";
  // The command fails without a drain, and once the container has stopped.
  return (await api.exec(ref, "oned", ["sh", "-c", script]).catch(() => "")).trim() === "locked";
}

export async function listReplicaPods(api: Pick<KubeApi, "list">, name: string, namespace: string) {
  const pods = await api.list("v1", "Pod", namespace);
  const replicaName = new RegExp(`^${name}-\\d+$`);
  return pods.filter(
    (pod) => getInstanceName(pod) === name && replicaName.test(getName(pod) ?? ""),
  );
}

function getFirstPodUid(pods: readonly Pod[]): string | undefined {
  const first = pods.find((pod) => getName(pod)?.endsWith("-0"));
  return first?.metadata?.uid;
}
