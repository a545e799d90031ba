import { scheduleRule } from "../kubernetes";
import type { S3Bucket, SftpFolder } from "../network";
import { checkFields, type Problems, wholeNumberRule, type WithDefaults } from "../validation";
import { type BackedUp, bucketOf, isSame } from "./buckets";
import { resolvePlace } from "./target";

/** A second copy of backups, with a key that no hypervisor has. It has the password of the first one. */
export interface BackupCopy {
  /**
   * A bucket with Object Lock, where nobody can delete a copy before its time, not even the owner of the bucket. A
   * missing bucket is made if the key may do that.
   */
  s3?: S3Bucket;
  /** A folder of another machine, reached by SFTP, instead of a bucket. It has no lock, so it needs `locked: false`. */
  sftp?: SftpFolder;
  /**
   * Days for which nobody can delete a copy, from 1 to 3650. A copy also stays for this many days after the first backup
   * was deleted. Default: 30.
   */
  days?: number;
  /** Refuse a place without Object Lock. With false, anybody who has the key can delete the copies. Default: true. */
  locked?: boolean;
  /** Schedule of the copies: the five fields of cron, in `timeZone`. Default: each hour. */
  schedule?: string;
}

export type CopySettings = WithDefaults<BackupCopy, "days" | "locked" | "schedule">;

/** Checks where copies go and fills in what was left out. */
export function resolveCopy(
  problems: Problems,
  path: string,
  copy: BackupCopy | undefined,
): CopySettings | undefined {
  if (copy === undefined) return undefined;
  const { s3, sftp, locked = true } = copy;
  if (s3?.existingServiceAccount !== undefined) {
    problems.addWithoutValue(
      `${path}.s3.existingServiceAccount`,
      "is an account that pods of the front-end have too; give accessKeyId and secretAccessKey of a key that only the copies use.",
    );
  }
  if (sftp !== undefined && locked) {
    problems.addWithoutValue(
      `${path}.sftp`,
      "can't keep anybody with its key from deleting copies; name a bucket with Object Lock in s3, or set `locked: false` if that is what you want.",
    );
  }
  return {
    days: 30,
    schedule: "H * * * *",
    ...checkFields(problems, path, copy, {
      days: wholeNumberRule("a number of days", 1, 3650),
      schedule: scheduleRule,
    }),
    locked,
    ...resolvePlace(problems, path, { s3, sftp }),
  };
}

/** Refuses a copy that could be deleted with the key of the first backups. */
export function checkCopies(problems: Problems, { backup, vmBackup }: BackedUp): void {
  const firsts = [backup, vmBackup].flatMap((group) => group?.repository?.s3 ?? []);
  for (const [name, group] of Object.entries({ backup, vmBackup })) {
    const s3 = group?.copy?.s3;
    if (s3 === undefined) continue;
    if (firsts.some(({ accessKeyId }) => isSame(accessKeyId, s3.accessKeyId))) {
      problems.addWithoutValue(
        `${name}.copy.s3.accessKeyId`,
        "is the key of the first backups, which hypervisors may have; make a key that only the copies use.",
      );
    }
    if (firsts.some((first) => isSame(bucketOf(first), bucketOf(s3)))) {
      problems.add(
        `${name}.copy.s3.bucket`,
        s3.bucket,
        "has the first backups, so both would be lost together; name another bucket.",
      );
    }
  }
}
