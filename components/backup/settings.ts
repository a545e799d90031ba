import type * as pulumi from "@pulumi/pulumi";
import { type BackupCopy, type CopySettings, resolveCopy } from "../backupReplication";
import { scheduleRule } from "../kubernetes";
import { checkFields, type Problems, type Rule, type WithDefaults } from "../validation";
import {
  passwordRule,
  type Repository,
  type RepositorySettings,
  resolveRepository,
} from "./repository";
import { resolveRetention, type Retention } from "./retention";

/**
 * Backups of everything that makes a front-end what it is, by restic: database, one_key, credentials, keys, and the
 * configuration in use. `include` adds images.
 */
export interface Backup {
  /**
   * Schedule: the five fields of cron, in `timeZone`. Default: every four minutes, so that at most five are lost. The
   * exact minutes, here and in the other defaults, depend on namespace and name, so that front-ends which share a
   * repository don't begin at once.
   */
  schedule?: string;
  /**
   * Further content of backups: "datastores", which are images and files, on a schedule of their own since they are
   * large. Disks of running machines (TYPE "SYSTEM_DS") stay out. Default: nothing.
   */
  include?: string[];
  /** Schedule of "datastores": as `schedule`. Default: each day between two and three o'clock. */
  datastoresSchedule?: string;
  /** Place of the backups, which are encrypted. Default: a separate volume, which is lost with the cluster. */
  repository?: Repository;
  /**
   * A second copy that nobody can delete. Each run copies the newest backup, and the newest backup of images. Each
   * front-end needs a place of its own. Default: none.
   */
  copy?: BackupCopy;
  /** Backups to keep. Default: the last 30, and the newest of each of 48 hours, 14 days, 8 weeks and 6 months. */
  retention?: Retention;
  /**
   * Password of the repository, 12 to 256 printable ASCII characters without spaces. Keep a copy of it: without it, no
   * backup can be opened. Default: made once, and the output `backupPassword`.
   */
  password?: pulumi.Input<string>;
  /** Proves on a schedule of its own that the newest backup can be restored. Default: once a day. */
  verify?: BackupVerification;
  /**
   * Name of the backups in the repository. Each front-end needs its own. Default: namespace and component's name, with
   * "/" between them.
   */
  host?: string;
}

/** The newest backup is restored into a scratch folder, compared with its checksums, and its database checked. */
export interface BackupVerification {
  /** Schedule: as `schedule` of backups. Default: each day between three and four o'clock. */
  schedule?: string;
}

export interface BackupSettings extends WithDefaults<
  Backup,
  "schedule" | "retention" | "include" | "datastoresSchedule"
> {
  readonly verify: { readonly schedule: string };
  readonly repository: RepositorySettings;
  readonly copy?: CopySettings;
}

export const hostRule: Rule<string> = (value) =>
  /^[A-Za-z0-9]([A-Za-z0-9._/-]{0,251}[A-Za-z0-9])?$/.test(value)
    ? undefined
    : 'is not a name for backups; use letters, digits, "-", "_", "." and "/", with a letter or digit at both ends.';

/** Value of `include` for images and files. */
export const datastores = "datastores";

const includeRule: Rule<string> = (value) =>
  value === datastores ? undefined : `can't be in a backup; give "${datastores}", or leave it out.`;

/** Checks how backups are made and fills in what was left out. */
export function resolveBackup(problems: Problems, backup?: Backup): BackupSettings | undefined {
  if (backup === undefined) return undefined;
  return {
    // With the time that one takes, this is less than five minutes.
    schedule: "H/4 * * * *",
    datastoresSchedule: "H 2 * * *",
    include: [],
    ...checkFields(problems, "backup", backup, {
      schedule: scheduleRule,
      datastoresSchedule: scheduleRule,
      include: includeRule,
      host: hostRule,
      password: passwordRule,
    }),
    verify: {
      schedule: "H 3 * * *",
      ...checkFields(problems, "backup.verify", backup.verify ?? {}, { schedule: scheduleRule }),
    },
    repository: resolveRepository(problems, "backup.repository", backup.repository),
    copy: resolveCopy(problems, "backup.copy", backup.copy),
    retention: resolveRetention(problems, backup.retention),
  };
}
