import type * as pulumi from "@pulumi/pulumi";
import {
  checkFields,
  objectNameRule,
  type Problems,
  sizeRule,
  type WithDefaults,
} from "../validation";

/** Kubernetes access mode of a volume. */
export const AccessMode = {
  /** Pods on a single node can mount the volume. */
  ReadWriteOnce: "ReadWriteOnce",
  /** Only one pod can mount the volume. This is the safest mode, but requires a CSI driver. */
  ReadWriteOncePod: "ReadWriteOncePod",
  /** Pods on multiple nodes can mount the volume. */
  ReadWriteMany: "ReadWriteMany",
} as const;
export type AccessMode = (typeof AccessMode)[keyof typeof AccessMode];

/** The data volume. It holds the SQLite database, keys, logs and, unless `datastores` is set, images. */
export interface Storage {
  /**
   * Size as a Kubernetes quantity. It can grow if the StorageClass allows expansion, but not shrink. Default: "20Gi".
   */
  size?: pulumi.Input<string>;
  /** StorageClass of the PVC. It can't be changed later. Default: the cluster's default StorageClass. */
  storageClass?: pulumi.Input<string>;
  /** "ReadWriteOnce", "ReadWriteOncePod" or "ReadWriteMany". It can't be changed later. Default: "ReadWriteOnce". */
  accessMode?: AccessMode;
  /**
   * Name of an existing PersistentVolumeClaim to use instead of creating one. `size` and `accessMode` are then ignored,
   * and `storageClass` is rejected.
   */
  existingClaim?: pulumi.Input<string>;
  /**
   * Keep the PVC and its namespace on `pulumi destroy`, so that the next `up` reuses them. Backup volumes and existing
   * claims are always kept. Default: true.
   */
  retain?: boolean;
  /**
   * A separate volume for images and VM disks, for example with another StorageClass. `retain` applies to it too.
   * Default: stored on the data volume.
   */
  datastores?: Datastores;
}

export interface StorageSettings
  extends VolumeSettings, Pick<WithDefaults<Storage, "retain">, "retain"> {
  readonly datastores?: VolumeSettings;
}

/** Validates `storage` and applies defaults. */
export function resolveStorage(problems: Problems, storage: Storage = {}): StorageSettings {
  const { retain = true, datastores } = storage;
  const path = "storage.datastores";
  return {
    retain,
    ...resolveVolumeStrictly(problems, "storage", storage),
    datastores:
      datastores && resolveVolumeStrictly(problems, path, { size: "100Gi", ...datastores }),
  };
}

/**
 * A separate volume for images and VM files, mounted at /var/lib/one/datastores. Existing datastores on the data volume
 * are copied to it before oned starts.
 */
export interface Datastores {
  /**
   * Size as a Kubernetes quantity. It can grow if the StorageClass allows expansion, but not shrink. Default: "100Gi".
   */
  size?: pulumi.Input<string>;
  /** StorageClass of the PVC. It can't be changed later. Default: the cluster's default StorageClass. */
  storageClass?: pulumi.Input<string>;
  /** "ReadWriteOnce", "ReadWriteOncePod" or "ReadWriteMany" (as with NFS). Default: "ReadWriteOnce". */
  accessMode?: AccessMode;
  /**
   * Name of an existing PersistentVolumeClaim to use instead of creating one, such as an NFS export that the
   * hypervisors also mount. UID 9869 needs write access. `size` and `accessMode` are then ignored, and `storageClass`
   * is rejected.
   */
  existingClaim?: pulumi.Input<string>;
}

export type VolumeSettings = WithDefaults<Datastores, "size" | "accessMode">;

/** Validates the inputs of a volume and applies defaults. */
export function resolveVolume(
  problems: Problems,
  path: string,
  { size = "20Gi", accessMode = AccessMode.ReadWriteOnce, storageClass, existingClaim }: Datastores,
): VolumeSettings {
  const volume = { size, accessMode, storageClass, existingClaim };
  return checkFields<VolumeSettings>(problems, path, volume, {
    size: sizeRule,
    storageClass: objectNameRule,
    existingClaim: objectNameRule,
  });
}

/** Like `resolveVolume`, but also rejects `storageClass` together with `existingClaim`. */
export function resolveVolumeStrictly(
  problems: Problems,
  path: string,
  volume: Datastores,
): VolumeSettings {
  if (volume.existingClaim !== undefined && volume.storageClass !== undefined) {
    const violation = `has no effect with \`${path}.existingClaim\`. Omit one of the two.`;
    problems.addWithoutValue(`${path}.storageClass`, violation, "Conflict");
  }
  return resolveVolume(problems, path, volume);
}
