import type { ObjectRef, KubeApi } from "../kubernetes/client";
import type { PersistentVolumeClaim } from "../kubernetes/kinds";
import { getAnnotation } from "../kubernetes/objects";
import { pollUntil, succeeds } from "../util/timeouts";

const reclaimPolicy = "persistentVolumeReclaimPolicy";

/**
 * Deletes a clone's namespace and its volumes. Each volume holds a full database, and many StorageClasses retain the
 * volumes of deleted PVCs. Returns a message for each volume that remains.
 */
export async function deleteCloneNamespace(api: KubeApi, namespace: ObjectRef): Promise<string[]> {
  const pvcs = await api.list("v1", "PersistentVolumeClaim", namespace.name).catch(() => []);
  const results = await Promise.all(pvcs.map((pvc) => releaseVolume(api, pvc)));
  await api.remove(namespace);
  const warning = "remains and contains a copy of the database. Delete it manually.";
  return results.flatMap((name) => (name ? [`PersistentVolume ${name} ${warning}`] : []));
}

/** Sets the reclaim policy of a PVC's volume to `Delete`. Returns the volume's name if the volume will remain. */
async function releaseVolume(
  api: KubeApi,
  pvc: PersistentVolumeClaim,
): Promise<string | undefined> {
  const name = pvc.spec?.volumeName ?? "";
  const ref = { apiVersion: "v1", kind: "PersistentVolume", name } as const;
  const volume = name === "" ? undefined : await api.find(ref).catch(() => undefined);
  if (volume === undefined || volume.spec?.[reclaimPolicy] !== "Retain") {
    return undefined;
  }
  // Leave statically provisioned volumes alone: an administrator may want to reuse them.
  const provisioner = getAnnotation(volume, "pv.kubernetes.io/provisioned-by");
  const uid = volume.spec.claimRef?.uid;
  if (provisioner === undefined || uid !== pvc.metadata?.uid) return name;
  const { apiVersion, kind } = ref;
  const patch = { apiVersion, kind, metadata: { name }, spec: { [reclaimPolicy]: "Delete" } };
  return (await succeeds(api.apply(patch))) ? undefined : name;
}

/** Waits until a deleted namespace is gone. Returns false if it is still terminating after `seconds`. */
export async function waitUntilGone(api: Pick<KubeApi, "find">, name: string, seconds: number) {
  const isGone = async () =>
    (await api.find({ apiVersion: "v1", kind: "Namespace", name })) === undefined;
  return (await pollUntil(seconds, 500, isGone)) === true;
}

/** Copies an image pull Secret into a temporary namespace. Returns false if the Secret doesn't exist. */
export async function copyPullSecret(
  api: KubeApi,
  name: string,
  from: string,
  to: string,
): Promise<boolean> {
  const ref = { apiVersion: "v1", kind: "Secret" } as const;
  const { type, data = {} } = (await api.find({ ...ref, name, namespace: from })) ?? {};
  if (type === undefined) return false;
  await api.apply({ ...ref, metadata: { name, namespace: to }, type, data });
  return true;
}
