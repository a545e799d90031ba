import { getArray, getString, getValue } from "../util";
import { type Cluster, getObjectPath } from "./cluster";
import { getClientSelector } from "./metadata";

/** Returns the API path of the pod that a front-end's Services lead to. Throws if there is none. */
export async function findLeaderPod(cluster: Cluster, name: string, namespace: string) {
  const { object: statefulSet } = await cluster.find("StatefulSet", name, namespace);
  const replicas = Number(getValue(statefulSet, "spec", "replicas"));
  const labels = Object.entries(getClientSelector({ name, replicas }));
  const selector = encodeURIComponent(labels.map((label) => label.join("=")).join());
  const pods = getObjectPath("Pod", undefined, namespace);
  const { object } = await cluster.get(`${pods}?labelSelector=${selector}`);
  const leader = getString(getArray(object, "items")[0], "metadata", "name");
  if (leader === undefined) throw new Error("it has no leader pod");
  return getObjectPath("Pod", leader, namespace);
}
