import type { S3Bucket } from "../repository";
import type { Problems } from "../validation";

const amazonDomain = "amazonaws.com";

/** Normalizes an endpoint so that it identifies the object store. Returns undefined for an unresolved Output. */
function getObjectStoreId(endpoint: unknown = `https://s3.${amazonDomain}`): string | undefined {
  if (typeof endpoint !== "string" || !URL.canParse(endpoint)) return undefined;
  const { hostname, port } = new URL(endpoint);
  const name = hostname.replace(/\.$/, "");
  // Amazon S3 bucket names are unique across all regions.
  return name.endsWith(`.${amazonDomain}`) ? amazonDomain : `${name}:${port}`;
}

/** Returns "STORE/BUCKET", which identifies a bucket. Returns undefined if either part is an unresolved Output. */
function getBucketId({ endpoint, bucket }: S3Bucket): string | undefined {
  const store = getObjectStoreId(endpoint);
  return store !== undefined && typeof bucket === "string" ? `${store}/${bucket}` : undefined;
}

/** Returns true if both values are the same plain string. Unresolved Outputs count as different. */
function isSameKnownString(left: unknown, right: unknown): boolean {
  return typeof left === "string" && left === right;
}

/** Returns true if the locations share an access key or a bucket. */
function sharesAccess(left: S3Bucket, right: S3Bucket): boolean {
  return (
    isSameKnownString(getBucketId(left), getBucketId(right)) ||
    (isSameKnownString(getObjectStoreId(left.endpoint), getObjectStoreId(right.endpoint)) &&
      isSameKnownString(left.accessKeyId, right.accessKeyId))
  );
}

/** The inputs that configure primary and secondary backup repositories. */
export interface BackupInputs {
  readonly backup?: BackupRepositories;
  readonly vmBackup?: BackupRepositories;
}

interface BackupRepositories {
  readonly repository?: { readonly s3?: S3Bucket };
  readonly copy?: { readonly s3?: S3Bucket };
}

/** The violation of a `backup.repository.s3` for which `exposesBackups` is true. */
export const backupExposure =
  "shares its bucket or access key with `vmBackup`, whose key every hypervisor gets. This exposes all passwords in the front-end's backups. Use a dedicated bucket and access key for `backup`, and delete its old backups from the shared bucket.";

/** Returns true if hypervisors can read the front-end's backups. */
export function exposesBackups({ backup, vmBackup }: BackupInputs): boolean {
  const [frontEndS3, vmS3] = [backup?.repository?.s3, vmBackup?.repository?.s3];
  return frontEndS3 && vmS3 ? sharesAccess(frontEndS3, vmS3) : false;
}

/** Checks that a repository shares no access key or bucket with one that hypervisors reach, or with its own copy. */
export function checkReplicationIsolation(
  problems: Problems,
  { backup, vmBackup }: BackupInputs,
): void {
  if (exposesBackups({ backup, vmBackup })) {
    problems.addWithoutValue("backup.repository.s3", backupExposure, "Conflict");
  }
  const primaries = [backup, vmBackup].flatMap((settings) => settings?.repository?.s3 ?? []);
  for (const [name, settings] of Object.entries({ backup, vmBackup })) {
    const s3 = settings?.copy?.s3;
    if (s3 === undefined) continue;
    if (primaries.some(({ accessKeyId }) => isSameKnownString(accessKeyId, s3.accessKeyId))) {
      const violation =
        "is also the access key of a primary repository, which hypervisors may have. Create a key that is used only for the copies.";
      problems.addWithoutValue(`${name}.copy.s3.accessKeyId`, violation, "Conflict");
    }
    if (primaries.some((primary) => isSameKnownString(getBucketId(primary), getBucketId(s3)))) {
      const violation =
        "also holds a primary repository, so both would be lost together. Use a different bucket.";
      problems.add(`${name}.copy.s3.bucket`, s3.bucket, violation, "Conflict");
    }
  }
}
