import { leaderLabel, podName } from "../../../components/kubernetes";
import { pickCommandPod } from "../../../components/replicas";
import { type JsonObject, objectsAt, textAt, valueAt } from "../util/json";
import type { Address, Api } from "./client";
import { isLabelled, kindOf, nameOf, namespaceOf } from "./objectMeta";

/** The name of the front-end in an object's labels. */
export function instanceOf(object: JsonObject): string | undefined {
  return textAt(object, "metadata", "labels", "app.kubernetes.io/instance");
}

/** True if an object is a front-end's StatefulSet, and not its database's. */
export function isFrontEnd(object: JsonObject): boolean {
  const isOurs = textAt(object, "metadata", "labels", "app.kubernetes.io/name") === "opennebula";
  return kindOf(object) === "StatefulSet" && isOurs && nameOf(object) === instanceOf(object);
}

/** The version of OpenNebula in a front-end's StatefulSet, and its image. */
export function releaseOf(set: JsonObject | undefined) {
  const containers = objectsAt(set, "spec", "template", "spec", "containers");
  return {
    version: textAt(set, "metadata", "labels", "app.kubernetes.io/version"),
    image: textAt(
      containers.find((one) => one["name"] === "oned"),
      "image",
    ),
  };
}

/** The addresses that the load balancer gave to a Service. */
export function addressesOf(service: JsonObject): string[] {
  return objectsAt(service, "status", "loadBalancer", "ingress").flatMap(
    (one) => textAt(one, "hostname") ?? textAt(one, "ip") ?? [],
  );
}

/** The pod of a front-end that takes commands: the leader if there is one, or else a pod whose node works. */
export async function commandingPod(
  api: Pick<Api, "list">,
  statefulSet: JsonObject,
): Promise<Address> {
  const name = nameOf(statefulSet) ?? "";
  const namespace = namespaceOf(statefulSet) ?? "default";
  const first = { apiVersion: "v1", kind: "Pod", name: podName(name), namespace };
  if (Number(valueAt(statefulSet, "spec", "replicas") ?? 1) < 2) return first;
  return { ...first, name: pickCommandPod(await api.list("v1", "Pod", namespace), { name }) };
}

/** True if a pod leads. A single one always does. */
export function leads(pod: JsonObject): boolean {
  return isLabelled(pod, leaderLabel);
}
