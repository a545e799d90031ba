import { distance } from "fastest-levenshtein";

/** "a", "a and b", "a, b and c". */
export function enumerated(items: readonly string[]): string {
  const last = items.at(-1) ?? "";
  return items.length < 2 ? last : `${items.slice(0, -1).join(", ")} and ${last}`;
}

/** The same for long lists: only the first five items, and the number of the others. */
export function enumeratedBriefly(items: readonly string[]): string {
  const more = items.length - 5;
  return enumerated(more > 0 ? [...items.slice(0, 5), `${more} more`] : items);
}

/** A value as a sentence shows it. */
export function quoted(value: unknown): string {
  if (value === undefined || value === null || value === "") return "nothing";
  return typeof value === "string" ? `"${value}"` : JSON.stringify(value);
}

/** A number of bytes as text. */
export function sizeText(bytes: number): string {
  return `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}

/** The word that a mistyped one probably means; undefined if none is close. */
export function nearest(typed: string, words: readonly string[]): string | undefined {
  const [found] = words
    .map((word) => ({ word, steps: distance(typed.toLowerCase(), word.toLowerCase()) }))
    .filter(({ word, steps }) => steps <= Math.max(1, Math.floor(word.length / 3)))
    .sort((a, b) => a.steps - b.steps);
  return found?.word;
}
