import { asObject, type JsonObject, textAt } from "../../lib/util/json";
import { agoText } from "../../lib/util/time";

/** The second copy of backups. */
export interface CopyStatus {
  /** Argument that declares the copied backups. */
  readonly copied: "backup" | "vmBackup";
  /** Time of the last copy, ISO 8601 in UTC; undefined before the first one. */
  readonly time: string | undefined;
  /** Time until which nobody can delete the copy, ISO 8601 in UTC; undefined if it isn't locked. */
  readonly lockedUntil: string | undefined;
  /** Reason why a later copy failed. */
  readonly error: string | undefined;
}

/** Reads what the Jobs have written. RESOURCES are the names of what the stack declares. */
export function copyStatuses(
  frontEnd: string,
  resources: readonly string[],
  result: JsonObject | undefined,
): CopyStatus[] {
  const jobs = { backup: "backup-copy", vmBackup: "vm-backup-copy" } as const;
  return (["backup", "vmBackup"] as const)
    .filter((copied) => resources.includes(`${frontEnd}-${jobs[copied]}`))
    .map((copied) => {
      const text = textAt(result, "data", copied) ?? "{}";
      const written = asObject(JSON.parse(text) as JsonObject);
      const [time, lockedUntil, error] = ["time", "lockedUntil", "error"].map((key) =>
        textAt(written, key),
      );
      return { copied, time, lockedUntil, error };
    });
}

/** A copy in words. */
export function copyLines(
  { copied, time, lockedUntil, error }: CopyStatus,
  now: number,
): (string | undefined)[] {
  const name = copied === "backup" ? "front-end" : "virtual machines";
  const lock =
    lockedUntil === undefined
      ? "not locked: anybody with its key can delete it"
      : `nobody can delete it before ${lockedUntil}`;
  return [
    time === undefined ? `${name}: none yet` : `${name}: ${agoText(time, now)}, ${lock}`,
    error && `${name}: the last one failed: ${error}`,
  ];
}
