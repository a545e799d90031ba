import { eventually } from "./docker";
import type { FrontEnd } from "./frontEnd";
import { find } from "./kubectl";
import type { Pod } from "./pods";
import { namedRepository } from "./repository";

const request = { resources: { requests: { cpu: "1m" } } };

/**
 * Minimal CPU requests, so that several pods fit on a small node. oned keeps its default, or the others would starve
 * it.
 */
export const little = {
  hem: request,
  fireedge: request,
  guacd: request,
  oneflow: request,
  onegate: request,
  sshd: request,
};

const off = { enabled: false };
/** Disables the services that only end users need. */
export const few = { hem: off, guacd: off, fireedge: off, oneflow: off };

/** Enables only the services with externally reachable ports. Each container costs 0.5 s of CPU time to start. */
export const reached = { ...little, hem: off, guacd: off };

/** Enables only the externally reachable services, without FireEdge. */
export const fewer = { ...reached, fireedge: off };

/** Arguments that let a front-end with several replicas run in the test cluster. */
export const forMembers = {
  storage: { size: "1Gi", datastores: { size: "1Gi", accessMode: "ReadWriteMany" } },
  services: little,
} as const;

/** Describes the servers under test, for test titles: real OpenNebula if a package repository is configured. */
export const ofWhat = namedRepository() === undefined ? "a stub without replication" : "OpenNebula";

/** The pod names of a front-end with three replicas. */
export const all = ["one-0", "one-1", "one-2"];

/** Waits until exactly one pod is the leader, other than `previousLeader`, and returns its name. */
export async function leaderOf(
  { namespace }: Pick<FrontEnd, "namespace">,
  previousLeader?: string,
  pauseMs?: number,
): Promise<string> {
  let names: string[] = [];
  const hasLeader = async (): Promise<boolean> => {
    const label = ["-l", "opennebula-kubernetes/leader=true"];
    const found = await find<{ items: Pod[] }>(["pods", "-n", namespace, ...label]);
    names = (found?.items ?? []).map(({ metadata }) => metadata.name);
    return names.length === 1 && names[0] !== previousLeader;
  };
  const description =
    previousLeader === undefined
      ? "a leader is elected"
      : `a pod other than ${previousLeader} is the leader`;
  await eventually(description, hasLeader, 60, pauseMs);
  return names[0] ?? "";
}
