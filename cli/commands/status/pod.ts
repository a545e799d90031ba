import type { Replica } from "../../../components/replicas";
import type { Address, Api } from "../../lib/kubernetes/client";
import { leads } from "../../lib/kubernetes/frontEndLabels";
import { nameOf } from "../../lib/kubernetes/objectMeta";
import { containersOf, problemOf } from "../../lib/kubernetes/podStatus";
import { inTime } from "../../lib/util/async";
import { type JsonObject, textAt, valueAt } from "../../lib/util/json";

/** The status of a front-end's pod. */
export interface PodStatus {
  readonly name: string;
  /** "ready", or why it isn't. */
  readonly state: string;
  readonly node: string | undefined;
  /** Time of creation, ISO 8601 in UTC. */
  readonly since: string | undefined;
  /** With several pods: whether this is the Raft leader, to which the Service leads. */
  readonly leads?: boolean;
  /** How full its data volume is, if that is known. */
  readonly volumeUsedPercent?: number;
  /** Restarts by container, without those that never restarted. */
  readonly restarts: Readonly<Record<string, number>>;
}

/** Returns the status of a replica's pod and how full its volume is; undefined if there is no pod. `isMember` if there are several. */
export async function podStatusAt(
  api: Pick<Api, "exec" | "find">,
  address: Address,
  isMember: boolean,
  replica?: Replica,
): Promise<PodStatus | undefined> {
  const pod = await api.find(address);
  if (pod === undefined) return undefined;
  const status = podStatus(pod, isMember);
  const { outage, isUnreachable = false, holdsRolloutFor = [] } = replica ?? {};
  // What the pod reports is stale, and a command in it would hang.
  if (outage?.cause === "nodeDown") {
    return { ...status, state: `not ready: ${outage.reason}`, ...(isMember && { leads: false }) };
  }
  const volumeUsedPercent = await inTime(
    usedVolume(api, address),
    isUnreachable ? 2 : 5,
    undefined,
  );
  const held = `holds the rollout until ${holdsRolloutFor.join(" and ")} is available`;
  return {
    ...status,
    ...(holdsRolloutFor.length > 0 && { state: held }),
    ...(volumeUsedPercent && { volumeUsedPercent }),
  };
}

/** The status of a pod; `isMember` if there are several. */
export function podStatus(pod: JsonObject, isMember = false): PodStatus {
  const restarts = containersOf(pod)
    .map((one) => [textAt(one, "name") ?? "", Number(one["restartCount"] ?? 0)] as const)
    .filter(([, count]) => count > 0);
  return {
    name: nameOf(pod) ?? "",
    state: stateOf(pod),
    node: textAt(pod, "spec", "nodeName"),
    since: textAt(pod, "metadata", "creationTimestamp"),
    ...(isMember && { leads: leads(pod) }),
    restarts: Object.fromEntries(restarts),
  };
}

function stateOf(pod: JsonObject): string {
  if (valueAt(pod, "metadata", "deletionTimestamp") !== undefined) return "is being stopped";
  const problem = problemOf(pod);
  return problem === undefined ? "ready" : `not ready: ${problem.text}`;
}

/** Containers that have the volume, and where. The second one runs while the pod waits for room. */
const places = [
  ["sshd", "/var/lib/one"],
  ["prepare", "/data"],
] as const;

/** How full a pod's data volume is, in percent; undefined if the pod can't be asked. */
export async function usedVolume(
  api: Pick<Api, "exec">,
  pod: Address,
): Promise<number | undefined> {
  for (const [container, folder] of places) {
    try {
      const said = await api.exec(pod, container, ["df", "--output=pcent", folder]);
      return Number(/(\d+)%/.exec(said)?.[1] ?? NaN) || undefined;
    } catch {
      // This container doesn't run.
    }
  }
  return undefined;
}
