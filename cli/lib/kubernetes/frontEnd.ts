import { leaderLabel, getPodName } from "../../../components/kubernetes";
import { rankCommandPods } from "../../../components/replicas";
import { listClaimRescueCommands } from "../../../components/updateGuards";
import { CodedError } from "../../../components/util";
import { commandName } from "../args/parser";
import { listKnownItems } from "../util/serialized";
import { withTimeoutFallback } from "../util/timeouts";
import type { ObjectRef, KubeApi } from "./client";
import { isKind, type KubeObject, type Service, type StatefulSet } from "./kinds";
import {
  getKind,
  getLabel,
  getName,
  getNamespace,
  getObjectKey,
  getPodSpec,
  getReplicas,
  hasLabels,
  isTerminating,
} from "./objects";

/** Returns the name of the front-end that an object belongs to, from its instance label. */
export function getInstanceName(object: KubeObject): string | undefined {
  return getLabel(object, "app.kubernetes.io/instance");
}

/** Returns true for a front-end's StatefulSet, but not for the StatefulSet of its bundled database. */
export function isFrontEnd(object: KubeObject): object is StatefulSet & { kind: "StatefulSet" } {
  const isOpenNebula = getLabel(object, "app.kubernetes.io/name") === "opennebula";
  return (
    getKind(object) === "StatefulSet" && isOpenNebula && getName(object) === getInstanceName(object)
  );
}

/** Returns the OpenNebula version and the container image of a front-end's StatefulSet. */
export function getDeployedRelease(statefulSet: StatefulSet | undefined) {
  const containers = listKnownItems(getPodSpec(statefulSet).containers);
  const oned = containers.find(({ name }) => name === "oned");
  const version = getLabel(statefulSet, "app.kubernetes.io/version");
  return { version, image: oned?.image };
}

/** Returns the hostnames or IP addresses that the load balancer assigned to a Service. */
export function getLoadBalancerAddresses(service: Service): string[] {
  return (service.status?.loadBalancer?.ingress ?? []).flatMap(
    (ingress) => ingress.hostname || ingress.ip || [],
  );
}

const headStartSeconds = 2;
const probeTimeoutSeconds = 7;

/**
 * Returns the pod in which to run commands: the leader if it responds, otherwise another replica that does. Without
 * quorum, a failed node goes unreported for up to 50 seconds, and an exec on that node would hang for 30.
 *
 * @throws if no replica responds
 */
export async function findCommandPod(
  api: Pick<KubeApi, "list" | "exec">,
  statefulSet: StatefulSet,
): Promise<ObjectRef<"Pod">> {
  const { name, namespace } = getObjectKey(statefulSet);
  const first = { apiVersion: "v1", kind: "Pod", name: getPodName(name), namespace } as const;
  if (getReplicas(statefulSet) < 2) return first;
  const candidates = rankCommandPods(await api.list("v1", "Pod", namespace), { name });
  const [best, ...others] = candidates.map((pod) => ({ ...first, name: pod.name }));
  if (best === undefined) return first;
  const probe = (pod: ObjectRef<"Pod">) => api.exec(pod, "raft", ["true"]).then(() => pod);
  const bestProbe = probe(best);
  // If probing the preferred pod fails quickly (e.g. forbidden), still use it, so that the command shows the error.
  const settled = Promise.allSettled([bestProbe]);
  if (await withTimeoutFallback(settled, headStartSeconds, undefined)) return best;
  const responding = Promise.any([bestProbe, ...others.map(probe)]);
  const pod = await withTimeoutFallback(
    responding,
    probeTimeoutSeconds - headStartSeconds,
    undefined,
  );
  if (pod !== undefined) return pod;
  const nodes = candidates.map(({ node }) => node).join(", ");
  throw new CodedError(
    "FrontEndUnreachable",
    `Front-end ${name} can't be reached: no replica responded within ${probeTimeoutSeconds} s. Check the nodes ${nodes} and their network.`,
  );
}

/** Returns true if the pod is labeled as the leader. A single replica always is. */
export function isLeaderPod(pod: KubeObject): boolean {
  return hasLabels(pod, leaderLabel);
}

/**
 * Returns the steps that save the data of a terminating PVC, or undefined if the PVC isn't terminating. Kubernetes
 * defers the deletion while a pod uses the PVC, so the data is lost only at the next restart.
 */
export function describeTerminatingPvc(pvc: KubeObject | undefined): string | undefined {
  if (!isKind(pvc, "PersistentVolumeClaim")) return undefined;
  const volume = pvc.spec?.volumeName;
  if (volume === undefined || !isTerminating(pvc)) return undefined;
  const [name = "", namespace = ""] = [getName(pvc), getNamespace(pvc)];
  const frontEnd = getInstanceName(pvc) ?? "";
  const commands = [
    ...listClaimRescueCommands(frontEnd, { name, namespace, volumeName: volume }),
    `${commandName} up --refresh`,
  ];
  return (
    `PersistentVolumeClaim ${name} is terminating. Its data will be lost when the pod stops. ` +
    `To keep the data, run these commands, and don't restart anything before the first:\n  ${commands.join("\n  ")}`
  );
}
