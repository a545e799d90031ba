import { getConfiguredRepository } from "../image/packageRepository";
import { findKubeObject } from "../kubernetes/kubectl";
import type { Pod } from "../kubernetes/podStatus";
import { eventually } from "../util/eventually";
import type { TestFrontEnd } from "./testFrontEnd";

const request = { resources: { requests: { cpu: "1m" } } };

/**
 * Minimal CPU requests, so that several pods fit on a small node. oned keeps its default, or the others would starve
 * it.
 */
export const lowCpuServices = {
  hem: request,
  fireedge: request,
  guacd: request,
  oneflow: request,
  onegate: request,
  sshd: request,
};

const off = { enabled: false };
/** Disables the services that only end users need. */
export const coreServices = { hem: off, guacd: off, fireedge: off, oneflow: off };

/** Enables only the services with externally reachable ports. Each container costs 0.5 s of CPU time to start. */
export const exposedServices = { ...lowCpuServices, hem: off, guacd: off };

/** Enables only the externally reachable services, without FireEdge. */
export const exposedServicesWithoutUi = { ...exposedServices, fireedge: off };

/** For the oldest release's image, whose drivers have a low priority and would miss oned's start deadline on a busy node. */
export const quickStart = [{ file: "/etc/one/defaultrc", path: "PRIORITY", value: "0" }];

/** Without /dev/kvm, hosts use the `qemu` driver, which by default runs only one action per host at a time. */
export const parallelActions = {
  file: "/etc/one/oned.conf",
  path: 'VM_MAD/"qemu"/ARGUMENTS',
  value: "-t 15 -r 0 kvm -p",
};

/** Returns settings that run these probes less often. At their default periods, a few hosts use most of a CPU. */
export function slowProbes(seconds: number, ...probes: readonly string[]) {
  return probes.map((probe) => ({
    file: "/etc/one/monitord.conf",
    path: `PROBES_PERIOD/${probe}`,
    value: String(seconds),
  }));
}

/** Arguments that let a front-end with several replicas run in the test cluster. */
export const replicaTestArgs = {
  storage: { size: "1Gi", datastores: { size: "1Gi", accessMode: "ReadWriteMany" } },
  services: lowCpuServices,
} as const;

/** Describes the servers under test, for test titles: real OpenNebula if a package repository is configured. */
export const serverDescription =
  getConfiguredRepository() === undefined ? "a stub without replication" : "OpenNebula";

/** The pod names of a front-end with three replicas. */
export const replicaPodNames = ["one-0", "one-1", "one-2"];

/** Waits until exactly one pod is the leader, other than `previousLeader`, and returns its name. */
export async function waitForLeaderPod(
  { namespace }: Pick<TestFrontEnd, "namespace">,
  previousLeader?: string,
  pauseMs?: number,
): Promise<string> {
  let names: string[] = [];
  const hasLeader = async (): Promise<boolean> => {
    const label = ["-l", "opennebula-kubernetes/leader=true"];
    const found = await findKubeObject<{ items: Pod[] }>(["pods", "-n", namespace, ...label]);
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
