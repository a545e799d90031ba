// Binds the retained volume of a deleted PVC to a new PVC of the same name.
import { getArray, getString, GuardError, shell } from "../util";
import { parseQuantity } from "../validation";

/** Returns the command that lets a released volume bind to a new PVC with the name of its previous one. */
export function describeReattachment(volume: string): string {
  const patch = '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}';
  return shell`kubectl patch pv ${volume} --type merge -p ${patch}`;
}

/** Lists the volumes whose `claimRef` names a PVC, newest first. */
export function listClaimedVolumes<T>(volumes: readonly T[], claim: string, namespace?: string) {
  const created = (volume: unknown) => getString(volume, "metadata", "creationTimestamp") ?? "";
  return volumes
    .filter((volume) => getString(volume, "spec", "claimRef", "name") === claim)
    .filter((volume) => getString(volume, "spec", "claimRef", "namespace") === namespace)
    .sort((a, b) => created(b).localeCompare(created(a)));
}

/** Returns true if a volume is still reserved for the PVC that it was bound to. */
export const isReleased = (volume: unknown): boolean =>
  getString(volume, "spec", "claimRef", "uid") !== undefined;

/** Returns the name of the newest retained volume of a deleted PVC, unless it is already set to bind again. */
export function findReleasedVolume(
  volumes: readonly unknown[],
  claim: string,
  namespace?: string,
): string | undefined {
  const newest = listClaimedVolumes(volumes, claim, namespace).find(
    (volume) => getString(volume, "spec", "persistentVolumeReclaimPolicy") === "Retain",
  );
  return isReleased(newest) ? getString(newest, "metadata", "name") : undefined;
}

/**
 * Rejects a PVC that can't bind to the volume that is reserved for it. Kubernetes would silently provision an empty
 * volume instead.
 *
 * @param exists True if the PVC is already in the cluster, where its size can't be reduced.
 */
export function rejectUnbindableClaim(volumes: readonly unknown[], claim: unknown, exists = false) {
  const [name = "", namespace] = ["name", "namespace"].map((key) =>
    getString(claim, "metadata", key),
  );
  const volume = listClaimedVolumes(volumes, name, namespace).find((found) => !isReleased(found));
  const mismatch = volume === undefined ? undefined : findMismatch(volume, claim);
  if (mismatch === undefined) return;
  const deletion = shell`kubectl -n ${namespace ?? "default"} delete pvc ${name}`;
  throw new GuardError(
    "ReattachedVolumeMismatch",
    `PVC ${name} would get an empty volume instead of the reattached PersistentVolume ${getString(volume, "metadata", "name") ?? ""}, ${mismatch}` +
      (exists ? ` Then run ${deletion}, and update with --refresh.` : ""),
  );
}

function findMismatch(volume: unknown, claim: unknown): string | undefined {
  const capacity = getString(volume, "spec", "capacity", "storage");
  const size = getString(claim, "spec", "resources", "requests", "storage");
  if (capacity && size && parseQuantity(capacity) < parseQuantity(size)) {
    return `which has ${capacity} instead of ${size}. Set the volume's \`size\` to ${capacity}, and expand it in a later update.`;
  }
  const offered = getArray(volume, "spec", "accessModes");
  const missing = getArray(claim, "spec", "accessModes").find((mode) => !offered.includes(mode));
  if (typeof missing !== "string") return undefined;
  return `which doesn't support ${missing}. Set the volume's \`accessMode\` to ${offered.join(" or ")}.`;
}
