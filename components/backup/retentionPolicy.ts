import { type Problems, wholeNumberRule } from "../validation";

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
