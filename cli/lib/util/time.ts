const units = [
  [86_400, "d"],
  [3_600, "h"],
  [60, "min"],
  [1, "s"],
] as const;

/** Time since a moment, in its two largest units. */
export function agoText(time: string, now: number): string {
  let left = Math.max(0, Math.round((now - Date.parse(time)) / 1000));
  if (Number.isNaN(left)) return time;
  const parts: string[] = [];
  for (const [seconds, unit] of units) {
    const count = Math.floor(left / seconds);
    left -= count * seconds;
    if (count > 0) parts.push(`${count} ${unit}`);
  }
  return parts.length === 0 ? "just now" : `${parts.slice(0, 2).join(" ")} ago`;
}
