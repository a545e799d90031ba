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

function joinUnits(major: number, unit: string, minor: number, minorUnit: string): string {
  return minor === 0 ? `${major} ${unit}` : `${major} ${unit} ${minor} ${minorUnit}`;
}
