import * as pulumi from "@pulumi/pulumi";
import { checkFields, type Problems, type Rule, type WithDefaults } from "../validation";
import {
  getRepositoryClaimName,
  getResticLocation,
  type Repository,
  repositoryPasswordRule,
  type RepositorySettings,
  resolveRepository,
} from "./repository";
import { type Backup, type BackupSettings, datastores, snapshotHostRule } from "./settings";

/**
 * Restores the front-end's database, one_key, credentials and SSH keys from a backup. The restore runs once. Keep this
 * setting afterward, because removing it makes the front-end generate new credentials.
 */
export interface Restore {
  /** Repository to restore from. For a volume, set `existingClaim`. Default: the repository of `backup`. */
  repository?: Repository;
  /**
   * Snapshot to restore: "latest", a snapshot ID, or a UTC time such as "2026-01-31T12:00:00Z", which selects the
   * newest backup up to that time. Default: "latest".
   */
  snapshot?: string;
  /**
   * Reads the bucket as it was at this UTC time, such as "2026-01-31T12:00:00Z", to recover files that were later
   * deleted or overwritten. Requires bucket versioning, which Object Lock implies. Default: the current contents.
   */
  asOf?: string;
  /**
   * Repository password: the `backupPassword` output of the front-end that took the backup. Not required to restore
   * from this front-end's backup volume. Default: `backup.password`, if set.
   */
  password?: pulumi.Input<string>;
  /** The restic host name of the snapshots to restore. Default: "NAMESPACE/NAME" of the component. */
  host?: string;
  /**
   * Overwrites a database that already has users. The old database, credentials and keys are saved in
   * /var/lib/one/backups. Default: false.
   */
  force?: boolean;
}

export interface RestoreSettings extends WithDefaults<Restore, "snapshot" | "force"> {
  readonly repository: RepositorySettings;
  /** True if the source is the repository of `backup`. Changing that repository does not trigger another restore. */
  readonly usesBackupRepository: boolean;
}

function isUtcTime(value: string): boolean {
  return /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/.test(value) && !Number.isNaN(Date.parse(value));
}

export const snapshotRule: Rule<string> = (value) =>
  value === "latest" || /^[0-9a-f]{8,64}$/.test(value) || isUtcTime(value)
    ? undefined
    : isUtcTime(`${value}T23:59:59Z`)
      ? `has no time of day. Use "${value}T23:59:59Z" for the last backup of that day.`
      : 'does not identify a snapshot. Use "latest", at least 8 hex digits of a snapshot ID (see `lastBackup`), or a UTC time such as "2026-01-31T12:00:00Z".';

const asOfRule: Rule<string> = (value) =>
  isUtcTime(value) ? undefined : 'is not a UTC time. Use the format "2026-01-31T12:00:00Z".';

/** Validates `restore` and applies its defaults. The default source is the backup repository of front-end `name`. */
export function resolveRestore(
  problems: Problems,
  restore: Restore | undefined,
  input: Backup = {},
  name: string,
): RestoreSettings | undefined {
  if (restore === undefined) return undefined;
  const backup = input.enabled === false ? undefined : input;
  const repository = restore.repository ?? (backup && getBackupRepository(backup, name));
  const password = restore.password ?? backup?.password;
  // A restore from the backup volume needs no `password`, because the stack and the namespace retain it.
  const hasPassword = restore.repository === undefined && repository?.volume !== undefined;
  if (repository === undefined) {
    const violation =
      "is required if backups are disabled. Set `repository: { volume: { existingClaim: one-backup } }`, or the bucket that holds the backup.";
    problems.addWithoutValue("restore.repository", violation, "Required");
  }
  if (password === undefined && !hasPassword) {
    const violation =
      "is required. Set it to the `backupPassword` output of the front-end that took the backup.";
    problems.addWithoutValue("restore.password", violation, "Required");
  }
  if (repository === undefined) return undefined;
  checkSourceRepository(problems, restore.asOf, repository);
  const usesBackupRepository = restore.repository === undefined;
  const host = restore.host ?? (usesBackupRepository ? backup?.host : undefined);
  const settings = { snapshot: "latest", force: false, ...restore, password };
  const withHost = host === undefined ? settings : { ...settings, host };
  const rules = {
    snapshot: snapshotRule,
    host: snapshotHostRule,
    password: repositoryPasswordRule,
    asOf: asOfRule,
  };
  return {
    ...checkFields(problems, "restore", withHost, rules),
    usesBackupRepository,
    repository: resolveRepository(problems, "restore.repository", repository),
  };
}

/** Returns a front-end's backup repository, with the PVC that the component creates as `existingClaim`. */
function getBackupRepository({ repository = { volume: {} } }: Backup, name: string): Repository {
  const { volume } = repository;
  return volume === undefined
    ? repository
    : { ...repository, volume: { existingClaim: getRepositoryClaimName(name), ...volume } };
}

function checkSourceRepository(
  problems: Problems,
  asOf: string | undefined,
  { volume, s3 }: Repository,
): void {
  if (volume !== undefined && volume.existingClaim === undefined) {
    const violation =
      "is required, because a new volume holds no backup. Set it to the PVC that holds the backup, such as `existingClaim: one-backup`.";
    problems.addWithoutValue("restore.repository.volume.existingClaim", violation, "Required");
  }
  if (asOf !== undefined && s3 === undefined) {
    const violation =
      "requires an S3 repository, because only buckets keep versions. Set `restore.repository.s3`, or remove this property.";
    problems.add("restore.asOf", asOf, violation, "Conflict");
  }
}

/** Formats the restore request as one line. The pod restores again only if this line changes. */
export function formatRestoreRequest(
  { repository, snapshot, asOf, usesBackupRepository }: RestoreSettings,
  host: pulumi.Input<string>,
): pulumi.Output<string> {
  const suffix = asOf === undefined ? "" : ` as of ${asOf}`;
  const location = usesBackupRepository ? "its own backups" : getResticLocation(repository);
  return pulumi.interpolate`${snapshot} of ${host} in ${location}${suffix}`;
}

/** Settings that make the front-end pod itself access a repository. */
interface PodRepositories {
  readonly backup?: Pick<BackupSettings, "include" | "repository">;
  readonly restore?: { readonly repository: RepositorySettings };
}

/** Lists the user-supplied ServiceAccounts that the pod needs for restores and datastore backups. */
function listRequiredServiceAccounts({ backup, restore }: PodRepositories): pulumi.Input<string>[] {
  const repositories = [
    restore?.repository,
    backup?.include.includes(datastores) ? backup.repository : undefined,
  ];
  return repositories.flatMap((repository) => repository?.s3?.existingServiceAccount ?? []);
}

/** Adds `account`, the pod's user-supplied ServiceAccount. It is undefined if no bucket requires one. */
export function withPodServiceAccount<T extends PodRepositories>(
  settings: T,
): T & { readonly account: pulumi.Input<string> | undefined } {
  return { ...settings, account: listRequiredServiceAccounts(settings)[0] };
}

/** Checks that restores and datastore backups use the same ServiceAccount, because a pod has only one. */
export function checkPodServiceAccount(problems: Problems, settings: PodRepositories): void {
  const [account, other = account] = listRequiredServiceAccounts(settings);
  if (typeof account !== "string" || typeof other !== "string" || account === other) return;
  const violation = `differs from the ServiceAccount of \`backup\`. The front-end pod runs both restores and datastore backups, and has only one ServiceAccount. Use "${other}", and grant it read access to this bucket.`;
  problems.add("restore.repository.s3.existingServiceAccount", account, violation, "Conflict");
}
