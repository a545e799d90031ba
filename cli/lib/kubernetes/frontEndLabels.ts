import { leaderLabel, podName } from "../../../components/kubernetes";
import { pickCommandPod } from "../../../components/replicas";
import { type JsonObject, objectsAt, textAt, valueAt } from "../util/json";
import type { Address, Api } from "./client";
import { getLabel, getObjectKey, isLabelled, kindOf, nameOf } from "./objectMeta";

/** Returns the name of the front-end that an object belongs to, from its instance label. */
export function instanceOf(object: JsonObject): string | undefined {
  return getLabel(object, "app.kubernetes.io/instance");
}

/** Returns true for a front-end's StatefulSet, but not for the StatefulSet of its bundled database. */
export function isFrontEnd(object: JsonObject): boolean {
  const isOpenNebula = getLabel(object, "app.kubernetes.io/name") === "opennebula";
  return kindOf(object) === "StatefulSet" && isOpenNebula && nameOf(object) === instanceOf(object);
}

/** Returns the OpenNebula version and the container image of a front-end's StatefulSet. */
export function releaseOf(statefulSet: JsonObject | undefined) {
  const containers = objectsAt(statefulSet, "spec", "template", "spec", "containers");
  const oned = containers.find(({ name }) => name === "oned");
  const version = getLabel(statefulSet, "app.kubernetes.io/version");
  return { version, image: textAt(oned, "image") };
}

/** Returns the hostnames or IP addresses that the load balancer assigned to a Service. */
export function addressesOf(service: JsonObject): string[] {
  return objectsAt(service, "status", "loadBalancer", "ingress").flatMap(
    (ingress) => textAt(ingress, "hostname") ?? textAt(ingress, "ip") ?? [],
  );
}

/** Returns the pod in which to run commands: the leader if there is one, otherwise a pod on a healthy node. */
export async function commandingPod(
  api: Pick<Api, "list">,
  statefulSet: JsonObject,
): Promise<Address> {
  const { name, namespace } = getObjectKey(statefulSet);
  const first = { apiVersion: "v1", kind: "Pod", name: podName(name), namespace };
  if (Number(valueAt(statefulSet, "spec", "replicas") ?? 1) < 2) return first;
  return { ...first, name: pickCommandPod(await api.list("v1", "Pod", namespace), { name }) };
}

/** Returns true if the pod is labeled as the leader. A single replica always is. */
export function leads(pod: JsonObject): boolean {
  return isLabelled(pod, leaderLabel);
}
