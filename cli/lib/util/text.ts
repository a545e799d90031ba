import { distance } from "fastest-levenshtein";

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

/** Formats a value for a message: strings in quotes, and empty values as "nothing". */
export function quoteValue(value: unknown): string {
  if (value === undefined || value === null || value === "") return "nothing";
  return typeof value === "string" ? `"${value}"` : JSON.stringify(value);
}

/** Formats a number of bytes in MiB. */
export function formatMebibytes(bytes: number): string {
  return `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}

/** Returns the candidate closest to a mistyped word, or undefined if none is close. */
export function findClosestWord(typed: string, candidates: readonly string[]): string | undefined {
  const [found] = candidates
    .map((word) => ({ word, steps: distance(typed.toLowerCase(), word.toLowerCase()) }))
    .filter(({ word, steps: edits }) => edits <= Math.max(1, Math.floor(word.length / 3)))
    .sort((a, b) => a.steps - b.steps);
  return found?.word;
}
