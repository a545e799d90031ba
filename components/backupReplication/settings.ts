import { scheduleRule } from "../kubernetes";
import { resolveBackupTarget, type S3Bucket, type SftpFolder } from "../repository";
import { checkFields, type Problems, wholeNumberRule, type WithDefaults } from "../validation";

/** A secondary repository, with credentials that no hypervisor has. It uses the primary repository's password. */
export interface BackupCopy {
  /**
   * An S3 bucket with Object Lock. Copies cannot be deleted before they expire, even by the bucket owner. A missing
   * bucket is created if the access key permits it.
   */
  s3?: S3Bucket;
  /** A directory on an SFTP server, instead of `s3`. SFTP has no Object Lock, so this requires `locked: false`. */
  sftp?: SftpFolder;
  /**
   * Number of days for which a copy is immutable, from 1 to 3650. A VM backup's copy is also kept for this many days
   * after its original is deleted from the primary repository. Default: 30.
   */
  days?: number;
  /** Requires Object Lock. If false, anyone with the credentials can delete the copies. Default: true. */
  locked?: boolean;
  /** Replication schedule, as a five-field cron expression in `timeZone`. Default: hourly. */
  schedule?: string;
}

export type ReplicationSettings = WithDefaults<BackupCopy, "days" | "locked" | "schedule">;

/** Validates a secondary repository and applies its defaults. */
export function resolveReplication(
  problems: Problems,
  path: string,
  copy: BackupCopy | undefined,
): ReplicationSettings | undefined {
  if (copy === undefined) return undefined;
  const { s3, sftp, locked = true } = copy;
  if (s3?.existingServiceAccount !== undefined) {
    const violation =
      "is not supported, because front-end pods would share the ServiceAccount. Set `accessKeyId` and `secretAccessKey` to a key that is used only for the copies.";
    problems.addWithoutValue(`${path}.s3.existingServiceAccount`, violation, "NotSupported");
  }
  if (sftp !== undefined && locked) {
    const violation =
      "cannot protect copies from deletion by anyone who has the SSH key. Set `s3` to a bucket with Object Lock, or set `locked: false` to accept this.";
    problems.addWithoutValue(`${path}.sftp`, violation, "Conflict");
  }
  return {
    days: 30,
    schedule: "H * * * *",
    ...checkFields(problems, path, copy, {
      days: wholeNumberRule("a number of days", 1, 3650),
      schedule: scheduleRule,
    }),
    locked,
    ...resolveBackupTarget(problems, path, { s3, sftp }),
  };
}
