import { leaderLabel, getPodName } from "../../../components/kubernetes";
import { pickCommandPod } from "../../../components/replicas";
import { type JsonObject, getObjects, getString, getValue } from "../util/json";
import type { ObjectRef, KubeApi } from "./client";
import { getLabel, getObjectKey, hasLabels, getKind, getName } from "./objectMeta";

/** Returns the name of the front-end that an object belongs to, from its instance label. */
export function getInstanceName(object: JsonObject): string | undefined {
  return getLabel(object, "app.kubernetes.io/instance");
}

/** Returns true for a front-end's StatefulSet, but not for the StatefulSet of its bundled database. */
export function isFrontEnd(object: JsonObject): boolean {
  const isOpenNebula = getLabel(object, "app.kubernetes.io/name") === "opennebula";
  return (
    getKind(object) === "StatefulSet" && isOpenNebula && getName(object) === getInstanceName(object)
  );
}

/** Returns the OpenNebula version and the container image of a front-end's StatefulSet. */
export function getDeployedRelease(statefulSet: JsonObject | undefined) {
  const containers = getObjects(statefulSet, "spec", "template", "spec", "containers");
  const oned = containers.find(({ name }) => name === "oned");
  const version = getLabel(statefulSet, "app.kubernetes.io/version");
  return { version, image: getString(oned, "image") };
}

/** Returns the hostnames or IP addresses that the load balancer assigned to a Service. */
export function getLoadBalancerAddresses(service: JsonObject): string[] {
  return getObjects(service, "status", "loadBalancer", "ingress").flatMap(
    (ingress) => getString(ingress, "hostname") ?? getString(ingress, "ip") ?? [],
  );
}

/** Returns the pod in which to run commands: the leader if there is one, otherwise a pod on a healthy node. */
export async function findCommandPod(
  api: Pick<KubeApi, "list">,
  statefulSet: JsonObject,
): Promise<ObjectRef> {
  const { name, namespace } = getObjectKey(statefulSet);
  const first = { apiVersion: "v1", kind: "Pod", name: getPodName(name), namespace };
  if (Number(getValue(statefulSet, "spec", "replicas") ?? 1) < 2) return first;
  return { ...first, name: pickCommandPod(await api.list("v1", "Pod", namespace), { name }) };
}

/** Returns true if the pod is labeled as the leader. A single replica always is. */
export function isLeaderPod(pod: JsonObject): boolean {
  return hasLabels(pod, leaderLabel);
}
