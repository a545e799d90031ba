import * as pulumi from "@pulumi/pulumi";
import {
  buildClaimVolume,
  buildMount,
  buildSecretVolume,
  type ContainerAccess,
  createSecret,
  type Scope,
  toEnv,
} from "../kubernetes";
import type { EgressServer } from "../network";
import { getTargetStore, resolveBackupTarget, type S3Bucket, type SftpFolder } from "../repository";
import { type AccessMode, resolveVolume, type VolumeSettings } from "../storage";
import type { Problems, Rule } from "../validation";

/** Location of a restic repository. Set exactly one property. Several front-ends can share a repository. */
export interface Repository {
  /** A persistent volume in the Kubernetes cluster. It is fast, but does not survive the loss of the cluster. */
  volume?: RepositoryVolume;
  /** A bucket in Amazon S3 or an S3-compatible object store. */
  s3?: S3Bucket;
  /** A directory on an SFTP server. */
  sftp?: SftpFolder;
}

export interface RepositorySettings extends Repository {
  readonly volume?: VolumeSettings;
}

export const repositoryMountPath = "/repository";

export function resolveRepository(
  problems: Problems,
  path: string,
  { volume, s3, sftp }: Repository = { volume: {} },
): RepositorySettings {
  return {
    volume: volume && resolveVolume(problems, `${path}.volume`, volume),
    ...resolveBackupTarget(problems, path, { volume, s3, sftp }),
  };
}

/** Returns the repository location in restic's syntax. The location contains no secrets. */
export function getResticLocation(repository: Repository): pulumi.Output<string> {
  return getTargetStore(repository)?.location ?? pulumi.output(repositoryMountPath);
}

/** Lists the external servers that a repository uses. A volume uses none. */
export function listRepositoryServers(
  repository: Repository | undefined,
): readonly pulumi.Input<EgressServer>[] {
  return (repository && getTargetStore(repository)?.servers) ?? [];
}

export const repositoryPasswordRule: Rule<string> = (value) =>
  /^[\x21-\x7e]{12,256}$/.test(value)
    ? undefined
    : "is not a valid repository password. Use 12 to 256 printable ASCII characters without spaces.";

/** A volume that holds the repository. A PVC that the component creates survives `pulumi destroy`. */
export interface RepositoryVolume {
  /**
   * Size of the new PVC, as a Kubernetes quantity. Default: 20Gi more than the larger of `storage.size` and
   * `storage.datastores.size`.
   */
  size?: pulumi.Input<string>;
  /** StorageClass of the new PVC. Default: the cluster's default StorageClass. */
  storageClass?: pulumi.Input<string>;
  /**
   * Access mode of the new PVC: "ReadWriteOnce", "ReadWriteOncePod" or "ReadWriteMany" (for example, on NFS). A restore
   * with several `replicas` requires "ReadWriteMany", because every pod mounts the volume. Default: "ReadWriteOnce".
   */
  accessMode?: AccessMode;
  /** Name of an existing PersistentVolumeClaim to use. If set, the other properties are ignored. */
  existingClaim?: pulumi.Input<string>;
}

export function getRepositoryClaimName(name: string): string {
  return `${name}-backup`;
}

/** A restic repository and the credentials that open it. */
export interface RepositoryAccess {
  readonly repository: RepositorySettings;
  /** The restic host name of this front-end's snapshots. */
  readonly host: pulumi.Output<string>;
  /** The current password, followed by the previous password during a rotation. */
  readonly passwords: readonly pulumi.Output<string>[];
  /** Name of the PVC that holds the repository, if the repository is on a volume. */
  readonly claim: pulumi.Input<string> | undefined;
}

/** Returns the restic host name of a front-end's snapshots. */
export function getSnapshotHost(
  { name, namespace }: Pick<Scope, "name" | "namespace">,
  { host }: { readonly host?: string },
): pulumi.Output<string> {
  return host === undefined ? pulumi.interpolate`${namespace}/${name}` : pulumi.output(host);
}

/** Stores a repository's credentials in a Secret. Returns the environment and volumes that a container needs. */
export function createRepositoryAccess(
  scope: Scope,
  resource: string,
  component: string,
  { repository, host, passwords: [password, previous], claim }: RepositoryAccess,
): ContainerAccess {
  const store = getTargetStore(repository);
  const files = { password, "former-password": previous, ...store?.secrets };
  const secret = createSecret(scope, resource, files, component);
  const [dataVolume, secretsVolume] = ["repository", "repository-secrets"];
  return {
    env: toEnv({
      OPENNEBULA_BACKUP_REPOSITORY: getResticLocation(repository),
      OPENNEBULA_BACKUP_HOST: host,
      ...store?.variables,
    }),
    volumes: [
      buildSecretVolume(secretsVolume, secret),
      ...(claim === undefined ? [] : [buildClaimVolume(dataVolume, claim)]),
    ],
    volumeMounts: [
      buildMount(secretsVolume, "repository"),
      ...(claim === undefined ? [] : [{ name: dataVolume, mountPath: repositoryMountPath }]),
    ],
  };
}
