import * as pulumi from "@pulumi/pulumi";
import { resolvePlace, storeAt } from "../backupReplication";
import { objectMetadata, type Scope } from "../kubernetes";
import type { S3Bucket, Server, SftpFolder } from "../network";
import { type AccessMode, createClaim, resolveVolume, type VolumeSettings } from "../storage";
import type { Problems, Rule } from "../validation";

/** Place of the backups: give one of these. Several front-ends may share a place. */
export interface Repository {
  /** A volume in the cluster: quick, but lost with the cluster. */
  volume?: RepositoryVolume;
  /** A bucket of S3 or of a compatible store. */
  s3?: S3Bucket;
  /** A folder of another machine, reached by SFTP. */
  sftp?: SftpFolder;
}

export interface RepositorySettings extends Repository {
  readonly volume?: VolumeSettings;
}

/** Folder where a volume with a repository is mounted. */
export const repositoryFolder = "/repository";

/** Checks where backups are and fills in what was left out. */
export function resolveRepository(
  problems: Problems,
  path: string,
  { volume, s3, sftp }: Repository = { volume: {} },
): RepositorySettings {
  return {
    volume: volume && resolveVolume(problems, `${path}.volume`, volume),
    ...resolvePlace(problems, path, { volume, s3, sftp }),
  };
}

/** The repository as restic names it; without anything secret. */
export function resticRepository(repository: Repository): pulumi.Output<string> {
  return storeAt(repository)?.location ?? pulumi.output(repositoryFolder);
}

/** The servers that a repository needs; none for a volume. */
export function repositoryServers(
  repository: Repository | undefined,
): readonly pulumi.Input<Server>[] {
  return (repository && storeAt(repository)?.servers) ?? [];
}

/** Password of a repository. */
export const passwordRule: Rule<string> = (value) =>
  /^[\x21-\x7e]{12,256}$/.test(value)
    ? undefined
    : "can't be the password of a repository; use 12 to 256 printable ASCII characters without spaces.";

/** A volume that holds the repository. A new claim outlives `pulumi destroy`. */
export interface RepositoryVolume {
  /** Size of a new claim, a Kubernetes quantity of bytes. Default: "20Gi". */
  size?: pulumi.Input<string>;
  /** StorageClass of a new claim. Default: the cluster's own. */
  storageClass?: pulumi.Input<string>;
  /**
   * Access mode of a new claim: "ReadWriteOnce", "ReadWriteOncePod" or "ReadWriteMany", which NFS has. With several
   * `replicas`, a restore needs "ReadWriteMany", since every pod mounts the volume. Default: "ReadWriteOnce".
   */
  accessMode?: AccessMode;
  /** Name of an existing PersistentVolumeClaim to use instead. The other arguments have no effect then. */
  existingClaim?: pulumi.Input<string>;
}

/** Name of the claim that a front-end makes for its backups. */
export function repositoryClaimName(name: string): string {
  return `${name}-backup`;
}

/** Creates the claim unless the user has one, and returns its name. It always outlives `destroy`. */
export function createRepositoryClaim(scope: Scope, volume: VolumeSettings): pulumi.Output<string> {
  const resource = repositoryClaimName(scope.name);
  const property = "backup.repository.volume.size";
  const claim = { volume, property, retain: true };
  return createClaim(scope, resource, objectMetadata(resource, scope), claim);
}
