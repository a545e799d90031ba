import * as v from "valibot";
import { toSingleLine, truncate, truncateLines } from "../../lib/terminal/output";
import { listOf, maybe, maybeString, numeric, stringOrEmpty } from "../../lib/util/shape";

export const objectChangeShape = v.object({
  state: stringOrEmpty,
  kind: stringOrEmpty,
  id: numeric,
  name: stringOrEmpty,
  /** The user who made the change. */
  by: maybeString,
  address: maybeString,
  /** Latest possible time of the change, in epoch seconds. */
  until: maybe(v.number()),
  differences: listOf(v.string()),
  /** Why the object can't be restored. */
  reason: maybeString,
});

/** An OpenNebula object that was deleted, changed or created since a point in time. */
export type ObjectChange = v.InferOutput<typeof objectChangeShape>;

const states = ["gone", "changed", "new"];
/** Maximum number of lines per state, so that one long list doesn't bury the others. `--json` is never truncated. */
const maxLines = 50;

/** Formats one line per object, with deleted objects first. */
export function formatObjectChanges(changes: readonly ObjectChange[], now = new Date()): string {
  const lines = states.flatMap((state) => {
    const all = changes.filter((change) => change.state === state);
    const rows = all.map((change) => formatLine(change, now));
    return truncateLines(rows, maxLines, (count) => `${state.padEnd(9)} and ${count} more\n`);
  });
  return lines.join("");
}

export function formatObjectTitle({ kind, id, name }: ObjectChange): string {
  return kind === "rule" ? `rule "${name}"` : `${kind} ${id} ${truncate(toSingleLine(name), 40)}`;
}

function formatLine(change: ObjectChange, now: Date): string {
  const text = `${change.state.padEnd(9)} ${formatObjectTitle(change).padEnd(32)} ${toSingleLine(formatDetail(change, now))}`;
  return `${text.trimEnd()}\n`;
}

function formatDetail({ state, by, address, until, differences }: ObjectChange, now: Date): string {
  if (state === "new") return "will be kept";
  const when = until === undefined ? undefined : formatLocalTime(new Date(until * 1000), now);
  const origin = [by && `by ${by}`, when, address && `from ${address}`]
    .filter((part) => part !== undefined)
    .join(", ");
  const [first, ...others] = differences;
  if (first === undefined) return origin;
  const more = others.length > 0 ? `, and ${others.length} more` : "";
  return `${first}${more}${origin === "" ? "" : ` (${origin})`}`;
}

/** Formats the local time of day, preceded by the date unless it is today. */
export function formatLocalTime(time: Date, now = new Date()): string {
  const pad = (number: number): string => String(number).padStart(2, "0");
  const date = `${time.getFullYear()}-${pad(time.getMonth() + 1)}-${pad(time.getDate())}`;
  const clock = `${pad(time.getHours())}:${pad(time.getMinutes())}`;
  return time.toDateString() === now.toDateString() ? clock : `${date} ${clock}`;
}
