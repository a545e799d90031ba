import type { LastBackup } from "../../../components/backup";
import { getPodName } from "../../../components/kubernetes";
import type { Replica } from "../../../components/replicas";
import { hasErrorCode } from "../../../components/util";
import { hasPlaceholder } from "../../lib/evaluate/resources/outputs";
import { type HypervisorStatus, readHypervisorStatus } from "../../lib/frontend/hypervisors";
import { parseBackupResult, type JobStatus, getJobStatus } from "../../lib/frontend/jobs";
import { readStatefulSetReplicas } from "../../lib/frontend/replicas";
import type { KubeApi } from "../../lib/kubernetes/client";
import {
  findCommandPod,
  getInstanceName,
  isFrontEnd,
  getDeployedRelease,
} from "../../lib/kubernetes/frontEnd";
import { isKind, type Kinds, type StatefulSet } from "../../lib/kubernetes/kinds";
import { getKind, getNamespace, getObjectKey, getReplicas } from "../../lib/kubernetes/objects";
import type { DeployedValues, DesiredState } from "../../lib/pulumi/desiredState";
import { type LiveStack, readLiveStack, type ObjectPair } from "../../lib/pulumi/liveStack";
import {
  type BackupCopyStatus,
  parseBackupCopyStatuses,
  readVmBackupStatus,
  type VmBackupStatus,
} from "./backups";
import { type ConsistencyStatus, readConsistencyStatus } from "./consistency";
import { type ObjectDrift, detectDrift } from "./drift";
import { type Interruption, readInterruptions } from "./interruptions";
import { type NetworkPathStatus, readNetworkPaths } from "./networkPaths";
import {
  type CertificateValidity,
  findTerminatingPvcs,
  getServiceStatus,
  type PodStatus,
  readCertificateValidity,
  readPodStatus,
  type ServiceStatus,
  type TerminatingPvcs,
} from "./objects";
import { type Availability, readAvailability } from "./quorum";

/** Status of a front-end. Parts that don't exist are undefined. */
export interface FrontEndStatus extends CertificateValidity, TerminatingPvcs {
  readonly name: string;
  readonly namespace: string;
  /** OpenNebula version. Undefined if the front-end isn't deployed. */
  readonly version: string | undefined;
  readonly image: string | undefined;
  /** Status of the first replica's pod. */
  readonly pod: PodStatus | undefined;
  /** The remaining pods, if there are several replicas. */
  readonly further?: readonly (PodStatus | undefined)[];
  /** Whether the front-end can write, and which failures it would survive. */
  readonly availability?: Availability;
  readonly services: readonly ServiceStatus[];
  readonly hypervisors: HypervisorStatus;
  readonly enrolment: JobStatus | undefined;
  readonly backup: LastBackup | undefined;
  /** Status of VM backups, if they are configured. */
  readonly vmBackup?: VmBackupStatus;
  /** Status of backup replication, if it is configured. */
  readonly copies?: readonly BackupCopyStatus[];
  /** Result of the last consistency check, if one has run. */
  readonly agreement?: ConsistencyStatus;
  /** Result of the last test of the network paths, if one has run. */
  readonly networkPaths?: NetworkPathStatus;
  /** Interrupted operations that haven't settled, if there are any. */
  readonly interrupted?: readonly Interruption[];
}

export interface StackStatus {
  readonly frontEnds: readonly FrontEndStatus[];
  /** Drift between the cluster and the desired state. */
  readonly differences: readonly ObjectDrift[];
  /** Objects that may be in another cluster, or whose name or namespace is unknown, if there are any. */
  readonly uncompared?: readonly string[];
}

/** Evaluates the program again, with the addresses of these live Services. */
type Reevaluation = (services: DeployedValues["services"]) => Promise<DesiredState>;

/** Reads the status of a stack from the cluster, without modifying anything. */
export async function readStackStatus(
  api: KubeApi,
  stack: DesiredState,
  reevaluate?: Reevaluation,
): Promise<StackStatus> {
  const live = await readLiveStack(api, stack.resources);
  const statefulSets = live.pairs.filter(
    (pair) => isFrontEnd(pair.declared) && !mayExistElsewhere(pair),
  );
  const [frontEnds, differences] = await Promise.all([
    Promise.all(statefulSets.map((pair) => readFrontEndStatus(api, pair, live))),
    readDrift(api, stack, live, reevaluate),
  ]);
  const lost = live.pairs.filter(mayExistElsewhere);
  const uncompared = lost.map(({ declared, resource }) => `${getKind(declared)} ${resource.name}`);
  return { frontEnds, differences, ...(lost.length > 0 && { uncompared }) };
}

async function readDrift(
  api: KubeApi,
  { images }: DesiredState,
  live: LiveStack,
  reevaluate?: Reevaluation,
): Promise<ObjectDrift[]> {
  const pairs = live.pairs.filter((pair) => !mayExistElsewhere(pair));
  const built = images.map(({ name }) => name);
  const drift = await detectDrift(api, omitFinished({ ...live, pairs }), built);
  const services = pairs.flatMap(({ live: object = {} }) => {
    const { namespace, name } = getObjectKey(object);
    return getKind(object) === "Service" ? [[`${namespace}/${name}`, object] as const] : [];
  });
  if (drift.length === 0 || services.length === 0 || reevaluate === undefined) return drift;
  // The program may only appear to differ, because it has run without the addresses that the cluster assigned.
  const exact = await reevaluate(Object.fromEntries(services));
  return readDrift(api, exact, await readLiveStack(api, exact.resources));
}

/** Returns true if an object wasn't found, but its name, namespace or cluster isn't known to be the one searched. */
function mayExistElsewhere({ resource, declared, live }: ObjectPair): boolean {
  const isUnknown = resource.hasOtherKubeconfig === true || hasPlaceholder(getObjectKey(declared));
  return live === undefined && isUnknown;
}

async function readFrontEndStatus(
  api: KubeApi,
  frontEnd: ObjectPair,
  { pairs }: LiveStack,
): Promise<FrontEndStatus> {
  const { declared, live } = frontEnd;
  const { name, namespace } = getObjectKey(declared);
  const members = pairs.filter(
    (pair) => getInstanceName(pair.declared) === name && getNamespace(pair.declared) === namespace,
  );
  const findLive = <Kind extends keyof Kinds>(kind: Kind, resource: string) =>
    members
      .filter((pair) => pair.resource.name === resource)
      .map((pair) => pair.live)
      .find((object) => isKind(object, kind));
  const job = findLive("Job", `${name}-hypervisors`);
  const findResult = (job: string) => findLive("ConfigMap", `${name}-${job}-result`);
  const resources = members.map(({ resource }) => resource.name);
  const copies = parseBackupCopyStatuses(name, resources, findResult("copy"));
  const replicas = live === undefined ? [] : await readStatefulSetReplicas(api, live);
  const leader = await findReadyPod(api, live ?? declared, replicas);
  const [[pod, ...further], availability, hypervisors, vmBackup, agreement, interrupted, paths] =
    await Promise.all([
      readPods(api, declared, replicas),
      live && readAvailability(api, live, replicas, leader, resources.includes(`${name}-database`)),
      readHypervisorStatus(api, leader, findResult("hypervisors")),
      resources.includes(`${name}-vm-backup`) ? readVmBackupStatus(api, leader) : undefined,
      leader && readConsistencyStatus(api, leader),
      leader ? readInterruptions(api, leader) : [],
      leader && readNetworkPaths(api, leader),
    ]);
  return {
    name,
    namespace,
    ...getDeployedRelease(live),
    pod,
    ...(further.length === 0 ? {} : { further }),
    ...(availability && { availability }),
    ...findTerminatingPvcs(members),
    services: members.flatMap(listServices),
    ...(await readCertificateValidity(api, live)),
    hypervisors,
    enrolment: job && getJobStatus(job),
    backup: parseBackupResult(findResult("backup")),
    ...(vmBackup && { vmBackup }),
    ...(copies.length > 0 && { copies }),
    ...(paths && { networkPaths: paths }),
    ...(agreement && { agreement }),
    ...(interrupted.length > 0 && { interrupted }),
  };
}

/** Returns the pod in which to run commands, or undefined if it is down. The Raft leader is used even if unready. */
async function findReadyPod(api: KubeApi, statefulSet: StatefulSet, replicas: readonly Replica[]) {
  const pod = await findCommandPod(api, statefulSet).catch((error: unknown) => {
    if (hasErrorCode(error, "FrontEndUnreachable")) return undefined;
    throw error;
  });
  const replica = replicas.find(({ name }) => name === pod?.name);
  if (replica === undefined) return undefined;
  const isLeader = replicas.length > 1 && replica.isLeader;
  return replica.outage === undefined || isLeader ? pod : undefined;
}

function readPods(api: KubeApi, declared: StatefulSet, replicas: readonly Replica[]) {
  const length = Math.max(getReplicas(declared), 1);
  const { name, namespace } = getObjectKey(declared);
  const pods = Array.from({ length }, (_, ordinal) => {
    const ref = {
      apiVersion: "v1",
      kind: "Pod",
      name: getPodName(name, ordinal),
      namespace,
    } as const;
    return readPodStatus(api, ref, length > 1, replicas[ordinal]);
  });
  return Promise.all(pods);
}

/**
 * Omits completed helper pods and Jobs that were since deleted, as by a drain or garbage collection. Before the first
 * deployment, they count as missing like every other object.
 */
function omitFinished({ pairs, leftOver }: LiveStack): LiveStack {
  const deployed = new Set(
    pairs.flatMap(({ live }) => (live && isFrontEnd(live) ? [getInstanceName(live)] : [])),
  );
  const isFinished = ({ declared, live }: ObjectPair): boolean =>
    live === undefined &&
    ["Pod", "Job"].includes(getKind(declared)) &&
    deployed.has(getInstanceName(declared));
  return { pairs: pairs.filter((pair) => !isFinished(pair)), leftOver };
}

function listServices({ live }: ObjectPair): ServiceStatus[] {
  const status = isKind(live, "Service") ? getServiceStatus(live) : undefined;
  return status ? [status] : [];
}
