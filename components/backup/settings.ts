import type * as pulumi from "@pulumi/pulumi";
import {
  type BackupCopy,
  type ReplicationSettings,
  resolveReplication,
} from "../backupReplication";
import { scheduleRule } from "../kubernetes";
import type { StorageSettings } from "../storage";
import {
  checkFields,
  type Problems,
  type Rule,
  wholeNumberRule,
  type WithDefaults,
} from "../validation";
import {
  type Repository,
  repositoryPasswordRule,
  type RepositorySettings,
  resolveRepository,
} from "./repository";
import { withFittingSize } from "./volume";

/** Scheduled restic backups of the front-end's database, one_key, credentials, SSH keys, configuration and images. */
export interface Backup {
  /** Set to false to take no backups. Existing backups are kept. Default: true. */
  enabled?: boolean;
  /**
   * Backup schedule, as a five-field cron expression in `timeZone`. Default: every 4 minutes, for an RPO of 5 minutes.
   * The exact minutes of all default schedules are derived from the namespace and name, so that front-ends that share a
   * repository start at different times.
   */
  schedule?: string;
  /**
   * Additional data to back up. The only value is "datastores": images and files, which are large and therefore follow
   * `datastoresSchedule`. Disks of running VMs (TYPE "SYSTEM_DS") are excluded. Default: ["datastores"].
   */
  include?: string[];
  /** Schedule of datastore backups, in the format of `schedule`. Default: daily between 02:00 and 03:00. */
  datastoresSchedule?: string;
  /** Repository for the encrypted backups. Default: a dedicated volume, which is lost if the cluster is lost. */
  repository?: Repository;
  /**
   * Replicates backups to an immutable secondary repository. Each run copies the newest front-end backup and the newest
   * datastore backup. Front-ends cannot share a secondary repository. Default: none.
   */
  copy?: BackupCopy;
  /** Retention policy. Default: the last 30 backups, plus 48 hourly, 14 daily, 8 weekly and 6 monthly backups. */
  retention?: Retention;
  /**
   * Repository password: 12 to 256 printable ASCII characters without spaces. Store a copy safely, because backups
   * cannot be restored without it. Default: generated once, and exported as the `backupPassword` output.
   */
  password?: pulumi.Input<string>;
  /** Scheduled restore test of the newest backup. Default: once a day. */
  verify?: BackupVerification;
  /** The restic host name of the snapshots, unique in the repository. Default: the component's "NAMESPACE/NAME". */
  host?: string;
}

/** A restore test: restores the newest backup to a temporary directory, verifies checksums and checks the database. */
export interface BackupVerification {
  /** Schedule of the restore test, in the format of `backup.schedule`. Default: daily between 03:00 and 04:00. */
  schedule?: string;
}

export interface BackupSettings extends WithDefaults<
  Backup,
  "schedule" | "retention" | "include" | "datastoresSchedule"
> {
  readonly verify: { readonly schedule: string };
  readonly repository: RepositorySettings;
  readonly copy?: ReplicationSettings;
}

export const snapshotHostRule: Rule<string> = (value) =>
  /^[A-Za-z0-9]([A-Za-z0-9._/-]{0,251}[A-Za-z0-9])?$/.test(value)
    ? undefined
    : 'is not a valid restic host name. Use letters, digits, "-", "_", "." and "/", and start and end with a letter or digit.';

/** The `include` value that selects datastore images and files. */
export const datastores = "datastores";

const includeRule: Rule<string> = (value) =>
  value === datastores ? undefined : `is not supported. Use "${datastores}", or remove the entry.`;

/** Validates `backup` and applies defaults. Returns undefined if backups are disabled. */
export function resolveBackup(
  problems: Problems,
  backup: Backup = {},
  storage: StorageSettings,
): BackupSettings | undefined {
  if (backup.enabled === false) return undefined;
  const { volume, ...others } = backup.repository ?? { volume: {} };
  const repository = { ...others, volume: volume && withFittingSize(volume, storage) };
  return {
    enabled: true,
    // Back up every 4 minutes, so that the RPO stays under 5 minutes including the time that a backup takes.
    schedule: "H/4 * * * *",
    datastoresSchedule: "H 2 * * *",
    include: [datastores],
    ...checkFields(problems, "backup", backup, {
      schedule: scheduleRule,
      datastoresSchedule: scheduleRule,
      include: includeRule,
      host: snapshotHostRule,
      password: repositoryPasswordRule,
    }),
    verify: {
      schedule: "H 3 * * *",
      ...checkFields(problems, "backup.verify", backup.verify ?? {}, { schedule: scheduleRule }),
    },
    repository: resolveRepository(problems, "backup.repository", repository),
    copy: resolveReplication(problems, "backup.copy", backup.copy),
    retention: resolveRetention(problems, backup.retention),
  };
}

/** Retention policy. A backup is kept if any rule matches it. Setting any rule replaces the entire default policy. */
export interface Retention {
  /** Number of most recent backups to keep. */
  keepLast?: number;
  /** Number of hourly backups to keep (the newest backup of each hour). */
  keepHourly?: number;
  /** Number of daily backups to keep (the newest backup of each day). */
  keepDaily?: number;
  /** Number of weekly backups to keep (the newest backup of each week). */
  keepWeekly?: number;
  /** Number of monthly backups to keep (the newest backup of each month). */
  keepMonthly?: number;
  /** Number of yearly backups to keep (the newest backup of each year). */
  keepYearly?: number;
}

/** Default retention policy. With the default schedule, `keepLast` covers 2 hours. */
const defaultRetention: Retention = {
  keepLast: 30,
  keepHourly: 48,
  keepDaily: 14,
  keepWeekly: 8,
  keepMonthly: 6,
};

const resticFlags = [
  ["keepLast", "--keep-last"],
  ["keepHourly", "--keep-hourly"],
  ["keepDaily", "--keep-daily"],
  ["keepWeekly", "--keep-weekly"],
  ["keepMonthly", "--keep-monthly"],
  ["keepYearly", "--keep-yearly"],
] as const;

const countRule = wholeNumberRule("a number of backups", 0, 99_999);

export function resolveRetention(problems: Problems, retention?: Retention): Retention {
  if (retention === undefined) return defaultRetention;
  for (const [key] of resticFlags) {
    const count = retention[key];
    if (count !== undefined) problems.check(`backup.retention.${key}`, count, countRule);
  }
  if (!resticFlags.some(([key]) => (retention[key] ?? 0) !== 0)) {
    const violation = "would keep no backups. Set at least one rule, such as `keepLast: 30`.";
    problems.add("backup.retention", retention, violation);
  }
  return retention;
}

/** Formats the retention policy as `restic forget` flags. */
export function formatRetentionFlags(retention: Retention): string {
  return resticFlags
    .flatMap(([key, flag]) => {
      const count = retention[key] ?? 0;
      return count > 0 ? [`${flag} ${count}`] : [];
    })
    .join(" ");
}
