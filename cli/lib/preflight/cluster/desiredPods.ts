import { addressOf, type Api } from "../../kubernetes/client";
import { isLabelled, kindOf, nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { type Json, type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../util/json";

/** A pod that a stack's workload will create. */
export interface WantedPod {
  readonly pod: JsonObject;
  /** The node affinity of each of the pod's volumes. */
  readonly places: readonly (Json | undefined)[];
}

/** Lists the pods that a StatefulSet or Deployment will create. */
export async function podsOf(api: Api, workload: JsonObject): Promise<WantedPod[]> {
  const count = Number(valueAt(workload, "spec", "replicas") ?? 1);
  const template = objectAt(workload, "spec", "template");
  const namespace = namespaceOf(workload) ?? "default";
  const all = Array.from({ length: count }, async (_, index): Promise<WantedPod> => {
    const isStatefulSet = kindOf(workload) === "StatefulSet";
    const name = `${nameOf(workload) ?? ""}${isStatefulSet ? `-${index}` : ""}`;
    const metadata = { ...objectAt(template, "metadata"), name, namespace };
    const pod = { metadata, spec: objectAt(template, "spec") };
    const affinities = listPvcNames(workload, name).map((pvc) => readAffinity(api, pvc, workload));
    return { pod, places: await Promise.all(affinities) };
  });
  return Promise.all(all);
}

function listPvcNames(workload: JsonObject, pod: string): string[] {
  const templated = objectsAt(workload, "spec", "volumeClaimTemplates").map(
    (pvc) => `${nameOf(pvc) ?? ""}-${pod}`,
  );
  const mounted = objectsAt(workload, "spec", "template", "spec", "volumes").flatMap(
    (volume) => textAt(volume, "persistentVolumeClaim", "claimName") ?? [],
  );
  return [...templated, ...mounted];
}

/** Returns the node affinity of a PVC's volume; undefined if the volume has none, or the PVC is unbound. */
async function readAffinity(api: Api, name: string, workload: JsonObject) {
  const kind = "PersistentVolumeClaim";
  const pvc = await api.find({ ...addressOf(workload), apiVersion: "v1", kind, name });
  const volume = textAt(pvc, "spec", "volumeName");
  if (volume === undefined) return undefined;
  const found = await api.find({ apiVersion: "v1", kind: "PersistentVolume", name: volume });
  return valueAt(found, "spec", "nodeAffinity", "required");
}

/** Returns true if a workload's selector matches a live pod. */
export function owns(workload: JsonObject, pod: JsonObject): boolean {
  const labels = objectAt(workload, "spec", "selector", "matchLabels");
  const isSameNamespace = (namespaceOf(workload) ?? "default") === namespaceOf(pod);
  return isSameNamespace && Object.keys(labels).length > 0 && isLabelled(pod, labels);
}
