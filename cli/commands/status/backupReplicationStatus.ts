import { formatTimeAgo } from "../../lib/util/formatTimeAgoAndDuration";
import { type JsonObject, getString } from "../../lib/util/json";

/** Status of backup replication to a secondary repository. */
export interface BackupCopyStatus {
  /** The component input whose backups are replicated. */
  readonly copied: "backup" | "vmBackup";
  /** Time of the last copy (ISO 8601, UTC). Undefined before the first copy. */
  readonly time: string | undefined;
  /** Time until which the copy is immutable (ISO 8601, UTC). Undefined without Object Lock. */
  readonly lockedUntil: string | undefined;
  /** Why the latest replication attempt failed, if it failed after the last successful copy. */
  readonly error: string | undefined;
}

/** Parses the result ConfigMap of the copy Jobs. `resources` lists the names of the stack's resources. */
export function parseBackupCopyStatuses(
  frontEnd: string,
  resources: readonly string[],
  result: JsonObject | undefined,
): BackupCopyStatus[] {
  const jobs = { backup: "backup-copy", vmBackup: "vm-backup-copy" } as const;
  return (["backup", "vmBackup"] as const)
    .filter((copied) => resources.includes(`${frontEnd}-${jobs[copied]}`))
    .map((copied) => {
      const entry = JSON.parse(getString(result, "data", copied) ?? "{}") as JsonObject;
      const get = (key: string) => getString(entry, key);
      return { copied, time: get("time"), lockedUntil: get("lockedUntil"), error: get("error") };
    });
}

export function formatBackupCopyStatus(
  status: BackupCopyStatus,
  now: number,
): (string | undefined)[] {
  const { copied, time, lockedUntil, error } = status;
  const name = copied === "backup" ? "front-end" : "VMs";
  const lock =
    lockedUntil === undefined
      ? "not immutable: anyone with the access key can delete it"
      : `immutable until ${lockedUntil}`;
  return [
    time === undefined ? `${name}: none yet` : `${name}: ${formatTimeAgo(time, now)}, ${lock}`,
    error && `${name}: the last copy failed: ${error}`,
  ];
}
