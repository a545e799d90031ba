import type { LastBackup } from "../../../components/backup";
import { podName } from "../../../components/kubernetes";
import type { Replica } from "../../../components/replicas";
import { type HypervisorStatus, hypervisorStatus } from "../../lib/frontend/hostStatus";
import { backupStatus, type JobStatus, jobStatus } from "../../lib/frontend/jobResults";
import { readReplicasOf } from "../../lib/frontend/replicas";
import type { Api } from "../../lib/kubernetes/client";
import {
  commandingPod,
  instanceOf,
  isFrontEnd,
  releaseOf,
} from "../../lib/kubernetes/frontEndLabels";
import { getObjectKey, kindOf, namespaceOf } from "../../lib/kubernetes/objectMeta";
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
  /** OpenNebula version. Undefined if the front-end isn't deployed. */
  readonly version: string | undefined;
  readonly image: string | undefined;
  /** The first pod. */
  readonly pod: PodStatus | undefined;
  /** The remaining pods, if there are several replicas. */
  readonly further?: readonly (PodStatus | undefined)[];
  /** Whether the front-end can write, and which failures it would survive. */
  readonly availability?: Availability;
  readonly services: readonly ServiceStatus[];
  /** Expiration time of the TLS certificate, if there is one (ISO 8601, UTC). */
  readonly certificateEnd?: string | undefined;
  readonly hypervisors: HypervisorStatus;
  readonly enrolment: JobStatus | undefined;
  readonly backup: LastBackup | undefined;
  /** Status of VM backups, if they are configured. */
  readonly vmBackup?: VmBackupStatus;
  /** Status of backup replication, if it is configured. */
  readonly copies?: readonly CopyStatus[];
  /** Result of the last consistency check, if one has run. */
  readonly agreement?: Agreement;
}

export interface StackStatus {
  readonly frontEnds: readonly FrontEndStatus[];
  /** Drift between the cluster and the desired state. */
  readonly differences: readonly Difference[];
}

/** Reads the status of a stack from the cluster, without modifying anything. */
export async function stackStatus(api: Api, stack: RehearsedStack): Promise<StackStatus> {
  const live = await liveStack(api, stack.resources);
  const statefulSets = live.pairs.filter(({ declared }) => isFrontEnd(declared));
  const built = stack.images.map(({ name }) => name);
  const [frontEnds, differences] = await Promise.all([
    Promise.all(statefulSets.map((pair) => readFrontEndStatus(api, pair, live))),
    differencesOf(api, omitFinishedPods(live), built),
  ]);
  return { frontEnds, differences };
}

async function readFrontEndStatus(
  api: Api,
  frontEnd: Pair,
  { pairs }: LiveStack,
): Promise<FrontEndStatus> {
  const { declared, live } = frontEnd;
  const { name, namespace } = getObjectKey(declared);
  const members = pairs.filter(
    (pair) => instanceOf(pair.declared) === name && namespaceOf(pair.declared) === namespace,
  );
  const findLive = (kind: string, resource: string): JsonObject | undefined =>
    members.find((pair) => kindOf(pair.declared) === kind && pair.resource.name === resource)?.live;
  const job = findLive("Job", `${name}-hypervisors`);
  const findResult = (job: string) => findLive("ConfigMap", `${name}-${job}-result`);
  const resources = members.map(({ resource }) => resource.name);
  const copies = copyStatuses(name, resources, findResult("copy"));
  const replicas = live === undefined ? [] : await readReplicasOf(api, live);
  const leader = await findReadyPod(api, live ?? declared, replicas);
  const [[pod, ...further], availability, hypervisors, vmBackup, agreement] = await Promise.all([
    readPods(api, declared, replicas),
    live && readAvailability(api, live, replicas, leader, resources.includes(`${name}-database`)),
    hypervisorStatus(api, leader, findResult("hypervisors")),
    resources.includes(`${name}-vm-backup`) ? vmBackupStatus(api, leader) : undefined,
    leader && lastAgreement(api, leader),
  ]);
  return {
    name,
    namespace,
    ...releaseOf(live),
    pod,
    ...(further.length === 0 ? {} : { further }),
    ...(availability && { availability }),
    ...leavingClaims(members),
    services: members.flatMap(listServices),
    certificateEnd: await certificateEnd(api, live),
    hypervisors,
    enrolment: job && jobStatus(job),
    backup: backupStatus(findResult("backup")),
    ...(vmBackup && { vmBackup }),
    ...(copies.length > 0 && { copies }),
    ...(agreement && { agreement }),
  };
}

/** Returns the pod that takes commands, unless it is unavailable. A leader responds even while it is unready. */
async function findReadyPod(api: Api, statefulSet: JsonObject, replicas: readonly Replica[]) {
  const pod = await commandingPod(api, statefulSet);
  const replica = replicas.find(({ name }) => name === pod.name);
  if (replica === undefined) return undefined;
  const isLeader = replicas.length > 1 && replica.isLeader;
  return replica.outage === undefined || isLeader ? pod : undefined;
}

function readPods(api: Api, declared: JsonObject, replicas: readonly Replica[]) {
  const length = Math.max(Number(valueAt(declared, "spec", "replicas") ?? 1), 1);
  const { name, namespace } = getObjectKey(declared);
  const pods = Array.from({ length }, (_, ordinal) => {
    const ref = { apiVersion: "v1", kind: "Pod", name: podName(name, ordinal), namespace };
    return podStatusAt(api, ref, length > 1, replicas[ordinal]);
  });
  return Promise.all(pods);
}

/**
 * Omits completed helper pods that were since deleted, as by a drain or garbage collection. Before the first
 * deployment, they count as missing like every other object.
 */
function omitFinishedPods({ pairs, leftOver }: LiveStack): LiveStack {
  const deployed = new Set(
    pairs.flatMap(({ live }) => (live && isFrontEnd(live) ? [instanceOf(live)] : [])),
  );
  const isFinished = ({ declared, live }: Pair): boolean =>
    live === undefined && kindOf(declared) === "Pod" && deployed.has(instanceOf(declared));
  return { pairs: pairs.filter((pair) => !isFinished(pair)), leftOver };
}

function listServices({ declared, live }: Pair): ServiceStatus[] {
  const status = kindOf(declared) === "Service" && live ? serviceStatus(live) : undefined;
  return status ? [status] : [];
}
