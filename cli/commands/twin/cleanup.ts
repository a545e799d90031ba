import type { Address, Api } from "../../lib/kubernetes/client";
import { nameOf } from "../../lib/kubernetes/objectMeta";
import { type JsonObject, textAt } from "../../lib/util/json";

const policy = "persistentVolumeReclaimPolicy";

/**
 * Deletes the namespace of a copy, with its volumes: each has a whole database, and many storage classes keep the volumes of
 * deleted claims. Answers with a sentence for each volume that stays.
 */
export async function removeNamespace(api: Api, place: Address): Promise<string[]> {
  const claims = await api.list("v1", "PersistentVolumeClaim", place.name).catch(() => []);
  const stay = await Promise.all(claims.map((claim) => release(api, claim)));
  await api.remove(place);
  return stay
    .filter((name) => name !== undefined)
    .map((name) => `The volume ${name} stays, with a copy of the database: delete it.`);
}

/** Has a volume go with its claim. The name of a volume that stays. */
async function release(api: Api, claim: JsonObject): Promise<string | undefined> {
  const name = textAt(claim, "spec", "volumeName") ?? "";
  const address = { apiVersion: "v1", kind: "PersistentVolume", name };
  const volume = name === "" ? undefined : await api.find(address).catch(() => undefined);
  if (volume === undefined || textAt(volume, "spec", policy) !== "Retain") return undefined;
  // Somebody has made it by hand, and it may be for others next.
  const wasMade = textAt(volume, "metadata", "annotations", "pv.kubernetes.io/provisioned-by");
  const uid = textAt(volume, "spec", "claimRef", "uid");
  if (wasMade === undefined || uid !== textAt(claim, "metadata", "uid")) return nameOf(volume);
  const { apiVersion, kind } = address;
  const changed = { apiVersion, kind, metadata: { name }, spec: { [policy]: "Delete" } };
  return api.apply(changed).then(
    () => undefined,
    () => name,
  );
}
