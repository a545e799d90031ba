import { inOneLine, shortened } from "../../lib/terminal/output";
import { truncateLines } from "../../lib/terminal/truncateLines";
import { type JsonObject, objectsAt, textAt, textsAt } from "../../lib/util/json";

/** An OpenNebula object that was deleted, changed or created since a point in time. */
export interface Change {
  readonly state: string;
  readonly kind: string;
  readonly id: number;
  readonly name: string;
  /** The user who made the change. */
  readonly by: string | undefined;
  readonly address: string | undefined;
  /** Latest possible time of the change, in epoch seconds. */
  readonly time: number | undefined;
  readonly differences: readonly string[];
  /** Why the object can't be restored. */
  readonly reason: string | undefined;
}

/** Parses the list of changes under `key` in a result of the `undo` entrypoint command. */
export function changesIn(response: JsonObject, key: string): Change[] {
  return objectsAt(response, key).map((entry) => ({
    state: textAt(entry, "state") ?? "",
    kind: textAt(entry, "kind") ?? "",
    id: Number(entry["id"]),
    name: textAt(entry, "name") ?? "",
    by: textAt(entry, "by"),
    address: textAt(entry, "address"),
    time: typeof entry["until"] === "number" ? entry["until"] : undefined,
    differences: textsAt(entry, "differences"),
    reason: textAt(entry, "reason"),
  }));
}

const states = ["gone", "changed", "new"];
/** Maximum number of lines per state, so that one long list doesn't bury the others. `--json` is never truncated. */
const maxLines = 50;

/** Formats one line per object, with deleted objects first. */
export function listText(changes: readonly Change[], now = new Date()): string {
  const lines = states.flatMap((state) => {
    const all = changes.filter((change) => change.state === state);
    const rows = all.map((change) => formatLine(change, now));
    return truncateLines(rows, maxLines, (count) => `${state.padEnd(9)} and ${count} more\n`);
  });
  return lines.join("");
}

/** Formats an object's kind, ID and name. */
export function titleOf({ kind, id, name }: Change): string {
  return kind === "rule" ? `rule "${name}"` : `${kind} ${id} ${shortened(inOneLine(name), 40)}`;
}

function formatLine(change: Change, now: Date): string {
  const text = `${change.state.padEnd(9)} ${titleOf(change).padEnd(32)} ${inOneLine(formatDetail(change, now))}`;
  return `${text.trimEnd()}\n`;
}

function formatDetail({ state, by, address, time, differences }: Change, now: Date): string {
  if (state === "new") return "will be kept";
  const when = time === undefined ? undefined : timeText(new Date(time * 1000), now);
  const origin = [by && `by ${by}`, when, address && `from ${address}`]
    .filter((part) => part !== undefined)
    .join(", ");
  const [first, ...others] = differences;
  if (first === undefined) return origin;
  const more = others.length > 0 ? `, and ${others.length} more` : "";
  return `${first}${more}${origin === "" ? "" : ` (${origin})`}`;
}

/** Formats the local time of day, preceded by the date unless it is today. */
export function timeText(time: Date, now = new Date()): string {
  const pad = (number: number): string => String(number).padStart(2, "0");
  const date = `${time.getFullYear()}-${pad(time.getMonth() + 1)}-${pad(time.getDate())}`;
  const clock = `${pad(time.getHours())}:${pad(time.getMinutes())}`;
  return time.toDateString() === now.toDateString() ? clock : `${date} ${clock}`;
}
