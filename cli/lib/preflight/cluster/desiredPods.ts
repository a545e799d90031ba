import { addressOf, type Api } from "../../kubernetes/client";
import { isLabelled, kindOf, nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { type Json, type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../util/json";

/** A pod that a stack declares. */
export interface WantedPod {
  readonly pod: JsonObject;
  /** Selectors of the nodes that its volumes are bound to. */
  readonly places: readonly (Json | undefined)[];
}

/** The pods of a StatefulSet or Deployment. */
export async function podsOf(api: Api, workload: JsonObject): Promise<WantedPod[]> {
  const count = Number(valueAt(workload, "spec", "replicas") ?? 1);
  const template = objectAt(workload, "spec", "template");
  const namespace = namespaceOf(workload) ?? "default";
  const all = Array.from({ length: count }, async (_, index): Promise<WantedPod> => {
    const isSet = kindOf(workload) === "StatefulSet";
    const name = `${nameOf(workload) ?? ""}${isSet ? `-${index}` : ""}`;
    const metadata = { ...objectAt(template, "metadata"), name, namespace };
    const pod = { metadata, spec: objectAt(template, "spec") };
    const places = claimsOf(workload, name).map((claim) => placeOf(api, claim, workload));
    return { pod, places: await Promise.all(places) };
  });
  return Promise.all(all);
}

function claimsOf(workload: JsonObject, pod: string): string[] {
  const made = objectsAt(workload, "spec", "volumeClaimTemplates").map(
    (claim) => `${nameOf(claim) ?? ""}-${pod}`,
  );
  const given = objectsAt(workload, "spec", "template", "spec", "volumes").flatMap(
    (volume) => textAt(volume, "persistentVolumeClaim", "claimName") ?? [],
  );
  return [...made, ...given];
}

/** The nodes that reach a claim's volume; undefined for all, or if there is no volume yet. */
async function placeOf(api: Api, name: string, workload: JsonObject): Promise<Json | undefined> {
  const kind = "PersistentVolumeClaim";
  const claim = await api.find({ ...addressOf(workload), apiVersion: "v1", kind, name });
  const volume = textAt(claim, "spec", "volumeName");
  if (volume === undefined) return undefined;
  const found = await api.find({ apiVersion: "v1", kind: "PersistentVolume", name: volume });
  return valueAt(found, "spec", "nodeAffinity", "required");
}

/** True if a pod in the cluster belongs to a workload. */
export function owns(workload: JsonObject, pod: JsonObject): boolean {
  const wanted = objectAt(workload, "spec", "selector", "matchLabels");
  const isThere = (namespaceOf(workload) ?? "default") === namespaceOf(pod);
  return isThere && Object.keys(wanted).length > 0 && isLabelled(pod, wanted);
}
