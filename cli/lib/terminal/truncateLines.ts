/** Keeps the first `limit` lines, and replaces the rest with a line that counts them. */
export function truncateLines(
  lines: readonly string[],
  limit: number,
  formatRest = (count: number) => `and ${count} more`,
): readonly string[] {
  return lines.length > limit
    ? [...lines.slice(0, limit), formatRest(lines.length - limit)]
    : lines;
}
