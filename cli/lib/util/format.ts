/** Joins items as "a", "a and b" or "a, b and c". */
export function formatList(items: readonly string[]): string {
  const last = items.at(-1) ?? "";
  return items.length < 2 ? last : `${items.slice(0, -1).join(", ")} and ${last}`;
}

/** Joins the first five items like `formatList`, and counts the rest. */
export function formatShortList(items: readonly string[]): string {
  const more = items.length - 5;
  return formatList(more > 0 ? [...items.slice(0, 5), `${more} more`] : items);
}

/** Formats a count with a regular noun, such as "1 host" or "2 hosts". */
export function formatCount(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** Formats a value for a message: strings in quotes, and empty values as "nothing". */
export function quoteValue(value: unknown): string {
  if (value === undefined || value === null || value === "") return "nothing";
  return typeof value === "string" ? `"${value}"` : JSON.stringify(value);
}

export function formatMebibytes(bytes: number): string {
  return `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}

export function formatBytes(bytes: number): string {
  return bytes < 1e9 ? `${Math.ceil(bytes / 1e6)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}

/** Formats a size in whole KiB or MiB, rounded up. */
export function formatSizeLimit(bytes: number): string {
  return bytes >= 1 << 20 ? `${Math.ceil(bytes / 2 ** 20)} MiB` : `${Math.ceil(bytes / 1024)} KiB`;
}

export function capitalize(text: string): Capitalize<string> {
  return (text.charAt(0).toUpperCase() + text.slice(1)) as Capitalize<string>;
}

const units = [
  [86_400, "d"],
  [3_600, "h"],
  [60, "min"],
  [1, "s"],
] as const;

/** Formats the time since a timestamp in its two largest units, such as "2 d 3 h ago". */
export function formatTimeAgo(time: string, now: number): string {
  let remaining = Math.max(0, Math.round((now - Date.parse(time)) / 1000));
  if (Number.isNaN(remaining)) return time;
  const parts: string[] = [];
  for (const [seconds, unit] of units) {
    const count = Math.floor(remaining / seconds);
    remaining -= count * seconds;
    if (count > 0) parts.push(`${count} ${unit}`);
  }
  return parts.length === 0 ? "just now" : `${parts.slice(0, 2).join(" ")} ago`;
}

/** Formats a duration, such as "18 s", "2 min 5 s" or "1 h 3 min". */
export function formatDuration(milliseconds: number): string {
  const seconds = Math.round(milliseconds / 1000);
  const minutes = Math.floor(seconds / 60);
  if (minutes === 0) return `${seconds} s`;
  if (minutes < 60) return joinUnits(minutes, "min", seconds % 60, "s");
  return joinUnits(Math.floor(minutes / 60), "h", minutes % 60, "min");
}

export function formatSeconds(seconds: number | null): string {
  return seconds === null ? "-" : formatDuration(Math.max(seconds, 0) * 1000);
}

function joinUnits(major: number, unit: string, minor: number, minorUnit: string): string {
  return minor === 0 ? `${major} ${unit}` : `${major} ${unit} ${minor} ${minorUnit}`;
}
