import { X509Certificate } from "node:crypto";
import type { Replica } from "../../../components/replicas";
import { commandName } from "../../lib/args/parser";
import type { KubeApi, ObjectRef } from "../../lib/kubernetes/client";
import {
  describeTerminatingPvc,
  getLoadBalancerAddresses,
  isLeaderPod,
} from "../../lib/kubernetes/frontEnd";
import type { Pod, Service, StatefulSet } from "../../lib/kubernetes/kinds";
import { getName, getNamespace, getPodSpec, isTerminating } from "../../lib/kubernetes/objects";
import { getContainerStatuses, diagnosePod } from "../../lib/kubernetes/pods";
import type { ObjectPair } from "../../lib/pulumi/liveStack";
import { withTimeoutFallback } from "../../lib/util/timeouts";

export interface PodStatus {
  readonly name: string;
  /** "ready", or the reason why the pod isn't ready. */
  readonly state: string;
  readonly node: string | undefined;
  /** Creation time (ISO 8601, UTC). */
  readonly since: string | undefined;
  /** Whether the pod is the Raft leader, to which the Service routes. Only set with several replicas. */
  readonly leads?: boolean;
  /** Usage of the data volume, if known. */
  readonly volumeUsedPercent?: number;
  /** Usage of the data volume's inodes, if known. */
  readonly volumeInodesUsedPercent?: number;
  /** Restart counts by container. Containers that never restarted are omitted. */
  readonly restarts: Readonly<Record<string, number>>;
}

/** Reads the status of a replica's pod, including its volume usage. Returns undefined if the pod doesn't exist. */
export async function readPodStatus(
  api: Pick<KubeApi, "exec" | "find">,
  ref: ObjectRef<"Pod">,
  isReplicated: boolean,
  replica?: Replica,
): Promise<PodStatus | undefined> {
  const pod = await api.find(ref);
  if (pod === undefined) return undefined;
  const status = getPodStatus(pod, isReplicated);
  const { outage, isUnreachable = false, holdsRolloutFor = [] } = replica ?? {};
  // If the pod's node is down, report the outage instead: the pod's status is stale, and an exec would hang.
  if (outage?.cause === "nodeDown") {
    const state = `not ready: ${outage.reason}`;
    return { ...status, state, ...(isReplicated && { leads: false }) };
  }
  const usage = await withTimeoutFallback(readVolumeUsage(api, ref), isUnreachable ? 2 : 5, {});
  const held = `holds the rollout until ${holdsRolloutFor.join(" and ")} is available`;
  return {
    ...status,
    ...(holdsRolloutFor.length > 0 && { state: held }),
    ...usage,
  };
}

export function getPodStatus(pod: Pod, isReplicated = false): PodStatus {
  const restarts = getContainerStatuses(pod)
    .map(({ name, restartCount = 0 }) => [name, restartCount] as const)
    .filter(([, count]) => count > 0);
  return {
    name: getName(pod) ?? "",
    state: describeState(pod),
    node: pod.spec?.nodeName,
    since: pod.metadata?.creationTimestamp,
    ...(isReplicated && { leads: isLeaderPod(pod) }),
    restarts: Object.fromEntries(restarts),
  };
}

function describeState(pod: Pod): string {
  if (isTerminating(pod)) return "is being stopped";
  const problem = diagnosePod(pod);
  return problem === undefined ? "ready" : `not ready: ${problem.text}`;
}

/** The data volume's mount path by container. The `prepare` init container runs while the volume is too full. */
const dataMounts = { sshd: "/var/lib/one", prepare: "/data" };

/** Returns the usage of a pod's data volume in percent. Omits what no container can report. */
export async function readVolumeUsage(
  api: Pick<KubeApi, "exec">,
  pod: ObjectRef,
): Promise<Pick<PodStatus, "volumeUsedPercent" | "volumeInodesUsedPercent">> {
  for (const [container, path] of Object.entries(dataMounts)) {
    const command = ["df", "--output=pcent,ipcent", path];
    const output = await api.exec(pod, container, command).catch(() => undefined);
    if (output === undefined) continue;
    // df prints "-" for a file system without a fixed number of inodes.
    const [bytes, inodes] = (output.match(/\d+(?=%)/g) ?? []).map(Number);
    return {
      ...(bytes && { volumeUsedPercent: bytes }),
      ...(inodes && { volumeInodesUsedPercent: inodes }),
    };
  }
  return {};
}

/** A front-end's terminating PVCs, which are deleted as soon as their pods stop. */
export interface TerminatingPvcs {
  /** Names of the PVCs. Omitted if there are none. */
  readonly leavingClaims?: readonly string[];
}

export function findTerminatingPvcs(pairs: readonly Pick<ObjectPair, "live">[]): TerminatingPvcs {
  const names = pairs.flatMap(({ live = {} }) =>
    describeTerminatingPvc(live) === undefined ? [] : [getName(live) ?? ""],
  );
  return names.length > 0 ? { leavingClaims: names } : {};
}

export function formatTerminatingPvc(name: string): string {
  return `PersistentVolumeClaim ${name} is terminating. Its data will be lost when the pod stops. Run ${commandName} preview for the commands that preserve it.`;
}

export interface ServiceStatus {
  readonly name: string;
  readonly type: string;
  /** External addresses, or the cluster IP of a ClusterIP Service without external addresses. */
  readonly addresses: readonly string[];
  /** Ports such as "oned 2633/TCP". A NodePort Service lists its node ports. */
  readonly ports: readonly string[];
}

/** Returns the status of a Service, or undefined for a headless Service. */
export function getServiceStatus(service: Service): ServiceStatus | undefined {
  const spec = service.spec ?? {};
  const clusterIp = spec.clusterIP || "None";
  if (clusterIp === "None") return undefined;
  const type = spec.type || "ClusterIP";
  const external = [...getLoadBalancerAddresses(service), ...(spec.externalIPs ?? [])];
  const ports = (spec.ports ?? []).map((port) => {
    const number = type === "NodePort" ? port.nodePort : port.port;
    return `${port.name ?? ""} ${number}/${port.protocol || "TCP"}`;
  });
  return {
    name: getName(service) ?? "",
    type,
    addresses: type === "ClusterIP" && external.length === 0 ? [clusterIp] : external,
    ports: ports.map((port) => port.trim()),
  };
}

/** The validity of a front-end's TLS certificate, if there is one that can be read. */
export interface CertificateValidity {
  /** Start of the validity (ISO 8601, UTC). */
  readonly certificateStart?: string;
  /** Expiration time (ISO 8601, UTC). */
  readonly certificateEnd?: string;
}

export async function readCertificateValidity(
  api: Pick<KubeApi, "find">,
  statefulSet: StatefulSet | undefined,
): Promise<CertificateValidity> {
  const volumes = getPodSpec(statefulSet).volumes ?? [];
  const namespace = statefulSet && getNamespace(statefulSet);
  const findSecret = async (volume: string) => {
    const name = volumes.find((each) => each.name === volume)?.secret?.secretName;
    return name === undefined
      ? undefined
      : api.find({ apiVersion: "v1", kind: "Secret", name, namespace });
  };
  try {
    // The pods renew a certificate for as long as its generated CA is valid.
    const secret = (await findSecret("tls-ca")) ?? (await findSecret("certificate"));
    const pem = Buffer.from(secret?.data?.["tls.crt"] ?? "", "base64");
    const { validFrom, validTo } = new X509Certificate(pem);
    return {
      certificateStart: new Date(validFrom).toISOString(),
      certificateEnd: new Date(validTo).toISOString(),
    };
  } catch {
    return {};
  }
}

const dayMs = 24 * 3600 * 1000;

/**
 * Formats a warning for a certificate's last 60 days, so that a monthly review sees it. `up` and cert-manager renew only
 * in the last third of the validity, so the warning starts no earlier, but at the latest with the alert's 14 days.
 */
export function formatCertificateExpiry(
  { certificateStart: start, certificateEnd: expiry }: CertificateValidity,
  now: number,
): string | undefined {
  if (expiry === undefined) return undefined;
  const renewalMs = (Date.parse(expiry) - Date.parse(start ?? expiry)) / 3;
  const warningMs = Math.max(14 * dayMs, Math.min(60 * dayMs, renewalMs));
  if (Date.parse(expiry) > now + warningMs) return undefined;
  const verb = Date.parse(expiry) > now ? "expires" : "expired";
  return `${verb} on ${expiry.slice(0, 10)}: run ${commandName} up --refresh to replace the generated CA, or replace your custom certificate`;
}
