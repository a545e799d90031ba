import type { S3Bucket } from "../network";

const amazon = "amazonaws.com";

/** The store that an endpoint leads to, however that is written. Undefined if it is only known later. */
function storeOf(endpoint: unknown = `https://s3.${amazon}`): string | undefined {
  if (typeof endpoint !== "string" || !URL.canParse(endpoint)) return undefined;
  const { hostname, port } = new URL(endpoint);
  const name = hostname.replace(/\.$/, "");
  // There, all regions together have only one bucket of a name.
  return name.endsWith(`.${amazon}`) ? amazon : `${name}:${port}`;
}

/** Store and name of a bucket. Undefined if they are only known later. */
export function bucketOf({ endpoint, bucket }: S3Bucket): string | undefined {
  const store = storeOf(endpoint);
  return store !== undefined && typeof bucket === "string" ? `${store}/${bucket}` : undefined;
}

/** True if two plain texts are equal. Outputs aren't known yet, and count as different. */
export function isSame(one: unknown, other: unknown): boolean {
  return typeof one === "string" && one === other;
}

/** True if the key to one of these places also opens the other. */
function haveOneKey(one: S3Bucket, other: S3Bucket): boolean {
  if (isSame(storeOf(one.endpoint), storeOf(other.endpoint))) {
    if (isSame(one.accessKeyId, other.accessKeyId)) return true;
  }
  const [first, second] = [folderOf(one), folderOf(other)];
  if (first === undefined || second === undefined) return false;
  return first.startsWith(second) || second.startsWith(first);
}

function folderOf(s3: S3Bucket): string | undefined {
  const { prefix = "" } = s3;
  const bucket = bucketOf(s3);
  if (bucket === undefined || typeof prefix !== "string") return undefined;
  return prefix === "" ? `${bucket}/` : `${bucket}/${prefix}/`;
}

/** The arguments with backups and their copies. */
export interface BackedUp {
  readonly backup?: Kept;
  readonly vmBackup?: Kept;
}

interface Kept {
  readonly repository?: { readonly s3?: S3Bucket };
  readonly copy?: { readonly s3?: S3Bucket };
}

/** What is wrong if hypervisors can read the front-end's backups. */
export function exposedBackups({ backup, vmBackup }: BackedUp): string | undefined {
  const [own, machines] = [backup, vmBackup].map((group) => group?.repository?.s3);
  if (own === undefined || machines === undefined || !haveOneKey(own, machines)) return undefined;
  return "backup.repository.s3: opens with the key of vmBackup, which each hypervisor has, and so do all passwords in these backups; give backup a bucket and a key of its own, and delete its old backups in the shared one.";
}
