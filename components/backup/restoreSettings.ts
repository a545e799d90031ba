import * as pulumi from "@pulumi/pulumi";
import { checkFields, type Problems, type Rule, type WithDefaults } from "../validation";
import {
  passwordRule,
  type Repository,
  repositoryClaimName,
  type RepositorySettings,
  resolveRepository,
  resticRepository,
} from "./repository";
import { type Backup, hostRule } from "./settings";

/**
 * Start of the front-end from a backup: database, one_key, credentials, keys. Leave it in the program: after the
 * restore it does nothing, but without it the front-end would get new credentials.
 */
export interface Restore {
  /** Place of the backup. For a volume, name the existing claim. Default: that of `backup`. */
  repository?: Repository;
  /**
   * Backup to restore: "latest", the ID of a snapshot, or a time in UTC such as "2026-01-31T12:00:00Z" for the newest
   * backup until then. Default: "latest".
   */
  snapshot?: string;
  /**
   * Read a bucket as it was at this time, in UTC such as "2026-01-31T12:00:00Z": before files in it were deleted or
   * changed. The bucket must keep versions, as buckets with Object Lock do. Default: as it is now.
   */
  asOf?: string;
  /**
   * Password of the repository: the output `backupPassword` of the front-end that made the backup. Default: that of
   * `backup`, if it is declared there. The front-end's own volume of backups needs none.
   */
  password?: pulumi.Input<string>;
  /** Name of the backup in the repository. Default: namespace and component's name, with "/" between them. */
  host?: string;
  /**
   * Replace a database that has users. It is kept, with credentials and keys, in /var/lib/one/backups. Default: false.
   */
  force?: boolean;
}

export interface RestoreSettings extends WithDefaults<Restore, "snapshot" | "force"> {
  readonly repository: RepositorySettings;
  /** The place is that of `backup`, which may move later without another restore. */
  readonly isFromOwnBackups: boolean;
}

function isTime(value: string): boolean {
  return /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/.test(value) && !Number.isNaN(Date.parse(value));
}

export const snapshotRule: Rule<string> = (value) =>
  value === "latest" || /^[0-9a-f]{8,64}$/.test(value) || isTime(value)
    ? undefined
    : isTime(`${value}T23:59:59Z`)
      ? `has no time; write "${value}T23:59:59Z" for the last backup of that day.`
      : 'isn\'t a snapshot; give "latest", at least 8 digits of its identity as `lastBackup` has it, or a time in UTC such as "2026-01-31T12:00:00Z".';

const asOfRule: Rule<string> = (value) =>
  isTime(value) ? undefined : 'is not a time in UTC; write one such as "2026-01-31T12:00:00Z".';

/** Checks what is restored and fills in what was left out: by default, from the own backups of the front-end NAME. */
export function resolveRestore(
  problems: Problems,
  restore: Restore | undefined,
  backup: Backup | undefined,
  name: string,
): RestoreSettings | undefined {
  if (restore === undefined) return undefined;
  const repository = restore.repository ?? (backup && ownRepository(backup, name));
  const password = restore.password ?? backup?.password;
  // The stack and the namespace keep the passwords of that volume.
  const hasPassword = restore.repository === undefined && repository?.volume !== undefined;
  if (repository === undefined) {
    problems.addWithoutValue(
      "restore.repository",
      "is missing, and so is `backup`; write `repository: { volume: { existingClaim: one-backup } }`, or the bucket that has the backup.",
    );
  }
  if (password === undefined && !hasPassword) {
    problems.addWithoutValue(
      "restore.password",
      "is missing; write `password: …`, the output backupPassword of the front-end that made the backup.",
    );
  }
  if (repository === undefined) return undefined;
  checkPlace(problems, restore.asOf, repository);
  const isFromOwnBackups = restore.repository === undefined;
  const host = restore.host ?? (isFromOwnBackups ? backup?.host : undefined);
  const settings = { snapshot: "latest", force: false, ...restore, password };
  const own = host === undefined ? settings : { ...settings, host };
  const rules = { snapshot: snapshotRule, host: hostRule, password: passwordRule, asOf: asOfRule };
  return {
    ...checkFields(problems, "restore", own, rules),
    isFromOwnBackups,
    repository: resolveRepository(problems, "restore.repository", repository),
  };
}

/** The place of a front-end's backups, with the claim that it makes for them. */
function ownRepository({ repository = { volume: {} } }: Backup, name: string): Repository {
  const { volume } = repository;
  return volume === undefined
    ? repository
    : { ...repository, volume: { existingClaim: repositoryClaimName(name), ...volume } };
}

function checkPlace(
  problems: Problems,
  asOf: string | undefined,
  { volume, s3 }: Repository,
): void {
  if (volume !== undefined && volume.existingClaim === undefined) {
    problems.addWithoutValue(
      "restore.repository.volume.existingClaim",
      "is missing, and a new volume holds no backup; write `existingClaim: one-backup`, or the claim that has one.",
    );
  }
  if (asOf !== undefined && s3 === undefined) {
    problems.add(
      "restore.asOf",
      asOf,
      "needs a bucket, since other places keep no versions; name it in restore.repository.s3, or leave this out.",
    );
  }
}

/** The request in one line. After a restore, only another line starts the next one. */
export function restoreRequest(
  { repository, snapshot, asOf, isFromOwnBackups }: RestoreSettings,
  host: pulumi.Input<string>,
): pulumi.Output<string> {
  const then = asOf === undefined ? "" : ` as of ${asOf}`;
  const place = isFromOwnBackups ? "its own backups" : resticRepository(repository);
  return pulumi.interpolate`${snapshot} of ${host} in ${place}${then}`;
}
