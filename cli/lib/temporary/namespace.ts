import { packageName } from "../../../components/util";
import { ApiError, type ObjectRef, type KubeApi } from "../kubernetes/client";
import type { Namespace, PersistentVolumeClaim } from "../kubernetes/kinds";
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
export async function waitUntilGone(api: KubeApi, name: string, seconds: number): Promise<boolean> {
  const isGone = async () => {
    const found = await api.find({ apiVersion: "v1", kind: "Namespace", name });
    if (found?.status?.phase !== "Terminating") return true;
    await wakeNamespaceController(api, found).catch((error: unknown) => {
      // RBAC or an admission policy may reject these requests, which only shorten the wait.
      if (!(error instanceof ApiError)) throw error;
    });
    return false;
  };
  return (await pollUntil(seconds, 500, isGone)) === true;
}

/**
 * Annotates a terminating namespace once its pods are gone. Unless the namespace changes, Kubernetes looks at it again
 * only after half of the pods' longest grace period, which is 211 s with the default `drainTimeoutSeconds`.
 */
async function wakeNamespaceController(api: KubeApi, namespace: Namespace): Promise<void> {
  const annotation = `${packageName}/pods-deleted`;
  if (getAnnotation(namespace, annotation) !== undefined) return;
  const { name = "", uid = "" } = namespace.metadata ?? {};
  if ((await api.list("v1", "Pod", name)).length > 0) return;
  // With the UID, a namespace that is gone by now causes a conflict, instead of being created again.
  const metadata = { name, uid, annotations: { [annotation]: "true" } };
  // The default field manager owns the namespace's labels, and would remove them.
  await api.apply({ apiVersion: "v1", kind: "Namespace", metadata }, `${packageName}-deletion`);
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
