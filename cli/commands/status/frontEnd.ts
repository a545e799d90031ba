import type { LastBackup } from "../../../components/backup";
import { podName } from "../../../components/kubernetes";
import type { Replica } from "../../../components/replicas";
import { type HypervisorStatus, hypervisorStatus } from "../../lib/frontend/hostStatus";
import { backupStatus, type JobStatus, jobStatus } from "../../lib/frontend/jobResults";
import { readReplicasOf } from "../../lib/frontend/replicas";
import type { Address, Api } from "../../lib/kubernetes/client";
import {
  commandingPod,
  instanceOf,
  isFrontEnd,
  releaseOf,
} from "../../lib/kubernetes/frontEndLabels";
import { kindOf, nameOf, namespaceOf } from "../../lib/kubernetes/objectMeta";
import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import { type LiveStack, liveStack, type Pair } from "../../lib/pulumi/liveObjects";
import { type JsonObject, valueAt } from "../../lib/util/json";
import { type ServiceStatus, serviceStatus } from "./addresses";
import { type Availability, readAvailability } from "./availability";
import { certificateEnd } from "./certificate";
import { type Agreement, lastAgreement } from "./consistency";
import { type CopyStatus, copyStatuses } from "./copies";
import { type Difference, differencesOf } from "./drift";
import { type PodStatus, podStatusAt } from "./pod";
import { leavingClaims, type LeavingClaims } from "./terminatingPvcs";
import { type VmBackupStatus, vmBackupStatus } from "./vmBackups";

/** Status of a front-end. Parts that don't exist are undefined. */
export interface FrontEndStatus extends LeavingClaims {
  readonly name: string;
  readonly namespace: string;
  /** OpenNebula's version; undefined if the front-end isn't deployed. */
  readonly version: string | undefined;
  readonly image: string | undefined;
  /** The first pod. */
  readonly pod: PodStatus | undefined;
  /** The other pods, if it has several. */
  readonly further?: readonly (PodStatus | undefined)[];
  /** Whether the front-end can write, and which failures it would survive. */
  readonly availability?: Availability;
  readonly services: readonly ServiceStatus[];
  /** When the certificate on its ports ends, if it has one: ISO 8601 in UTC. */
  readonly certificateEnd?: string | undefined;
  readonly hypervisors: HypervisorStatus;
  readonly enrolment: JobStatus | undefined;
  readonly backup: LastBackup | undefined;
  /** Backups of virtual machines, where the stack declares them. */
  readonly vmBackup?: VmBackupStatus;
  /** Second copies of backups, where the stack declares them. */
  readonly copies?: readonly CopyStatus[];
  /** The last comparison with the hypervisors, if there was one. */
  readonly agreement?: Agreement;
}

/** The status of a stack. */
export interface StackStatus {
  readonly frontEnds: readonly FrontEndStatus[];
  /** Differences between the cluster and the stack's file. */
  readonly differences: readonly Difference[];
}

/** Reads the status of a stack from the cluster. Changes nothing. */
export async function stackStatus(api: Api, stack: RehearsedStack): Promise<StackStatus> {
  const live = await liveStack(api, stack.resources);
  const statefulSets = live.pairs.filter(({ declared }) => isFrontEnd(declared));
  const built = stack.images.map(({ name }) => name);
  const [frontEnds, differences] = await Promise.all([
    Promise.all(statefulSets.map((one) => frontEndStatus(api, one, live))),
    differencesOf(api, omitFinishedPods(live), built),
  ]);
  return { frontEnds, differences };
}

async function frontEndStatus(
  api: Api,
  { declared, live }: Pair,
  { pairs }: LiveStack,
): Promise<FrontEndStatus> {
  const [name, namespace] = [nameOf(declared) ?? "", namespaceOf(declared) ?? "default"];
  const own = pairs.filter(
    (pair) => instanceOf(pair.declared) === name && namespaceOf(pair.declared) === namespace,
  );
  const liveOf = (kind: string, resource: string): JsonObject | undefined =>
    own.find((pair) => kindOf(pair.declared) === kind && pair.resource.name === resource)?.live;
  const job = liveOf("Job", `${name}-hypervisors`);
  const resultOf = (what: string) => liveOf("ConfigMap", `${name}-${what}-result`);
  const resources = own.map(({ resource }) => resource.name);
  const copies = copyStatuses(name, resources, resultOf("copy"));
  const replicas = live === undefined ? [] : await readReplicasOf(api, live);
  const leader = await findReadyPod(api, live ?? declared, replicas);
  const [[pod, ...further], availability, hypervisors, vmBackup, agreement] = await Promise.all([
    readPods(api, declared, replicas),
    live && readAvailability(api, live, replicas, leader, resources.includes(`${name}-database`)),
    hypervisorStatus(api, leader, resultOf("hypervisors")),
    resources.includes(`${name}-vm-backup`) ? vmBackupStatus(api, leader) : undefined,
    leader && lastAgreement(api, leader),
  ]);
  return {
    ...{ name, namespace, ...releaseOf(live), pod },
    ...(further.length === 0 ? {} : { further }),
    ...(availability && { availability }),
    ...leavingClaims(own),
    ...{ services: own.flatMap(servicesIn), certificateEnd: await certificateEnd(api, live) },
    hypervisors,
    enrolment: job && jobStatus(job),
    backup: backupStatus(resultOf("backup")),
    ...(vmBackup && { vmBackup }),
    ...(copies.length > 0 && { copies }),
    ...(agreement && { agreement }),
  };
}

/** Returns the pod that takes commands, unless it is unavailable. A leader responds even while it is unready. */
async function findReadyPod(
  api: Api,
  statefulSet: JsonObject,
  replicas: readonly Replica[],
): Promise<Address | undefined> {
  const pod = await commandingPod(api, statefulSet);
  const replica = replicas.find(({ name }) => name === pod.name);
  if (replica === undefined) return undefined;
  return replica.outage === undefined || (replicas.length > 1 && replica.isLeader)
    ? pod
    : undefined;
}

function readPods(
  api: Api,
  declared: JsonObject,
  replicas: readonly Replica[],
): Promise<(PodStatus | undefined)[]> {
  const length = Math.max(Number(valueAt(declared, "spec", "replicas") ?? 1), 1);
  const namespace = namespaceOf(declared) ?? "default";
  const pods = Array.from({ length }, (_, ordinal) => {
    const name = podName(nameOf(declared) ?? "", ordinal);
    return podStatusAt(
      api,
      { apiVersion: "v1", kind: "Pod", name, namespace },
      length > 1,
      replicas[ordinal],
    );
  });
  return Promise.all(pods);
}

/**
 * Omits the helper pods that have done their work and are gone, as after a drain or garbage collection. Before the first
 * deployment they count as missing like everything else.
 */
function omitFinishedPods({ pairs, leftOver }: LiveStack): LiveStack {
  const deployed = new Set(
    pairs.flatMap(({ live }) => (live && isFrontEnd(live) ? [instanceOf(live)] : [])),
  );
  const isFinished = ({ declared, live }: Pair): boolean =>
    live === undefined && kindOf(declared) === "Pod" && deployed.has(instanceOf(declared));
  return { pairs: pairs.filter((pair) => !isFinished(pair)), leftOver };
}

function servicesIn({ declared, live }: Pair): ServiceStatus[] {
  const status = kindOf(declared) === "Service" && live ? serviceStatus(live) : undefined;
  return status ? [status] : [];
}
