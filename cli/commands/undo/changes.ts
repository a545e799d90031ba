import { inOneLine, shortened } from "../../lib/terminal/output";
import { type JsonObject, objectsAt, textAt, textsAt } from "../../lib/util/json";

/** An object that differs from what it was. */
export interface Change {
  readonly state: string;
  readonly kind: string;
  readonly id: number;
  readonly name: string;
  /** Who did it. */
  readonly by: string | undefined;
  readonly address: string | undefined;
  /** Seconds since 1970; at the latest. */
  readonly time: number | undefined;
  readonly differences: readonly string[];
  /** Why it can't come back. */
  readonly reason: string | undefined;
}

/** Reads the objects below a key of an answer. */
export function changesIn(answer: JsonObject, key: string): Change[] {
  return objectsAt(answer, key).map((one) => ({
    state: textAt(one, "state") ?? "",
    kind: textAt(one, "kind") ?? "",
    id: Number(one["id"]),
    name: textAt(one, "name") ?? "",
    by: textAt(one, "by"),
    address: textAt(one, "address"),
    time: typeof one["until"] === "number" ? one["until"] : undefined,
    differences: textsAt(one, "differences"),
    reason: textAt(one, "reason"),
  }));
}

const states = ["gone", "changed", "new"];
/** Lines for one state. A long list hides the others; `--json` has all. */
const most = 50;

/** One line for each object: what is gone comes first. */
export function listText(changes: readonly Change[], now = new Date()): string {
  return states
    .map((state) => {
      const all = changes.filter((one) => one.state === state);
      const more = all.length > most ? `${state.padEnd(9)} and ${all.length - most} more\n` : "";
      return (
        all
          .slice(0, most)
          .map((one) => lineOf(one, now))
          .join("") + more
      );
    })
    .join("");
}

/** Kind, number and name of an object. */
export function titleOf({ kind, id, name }: Change): string {
  return kind === "rule" ? `rule "${name}"` : `${kind} ${id} ${shortened(inOneLine(name), 40)}`;
}

function lineOf(one: Change, now: Date): string {
  const text = `${one.state.padEnd(9)} ${titleOf(one).padEnd(32)} ${inOneLine(detailOf(one, now))}`;
  return `${text.trimEnd()}\n`;
}

function detailOf({ state, by, address, time, differences }: Change, now: Date): string {
  if (state === "new") return "stays";
  const when = time === undefined ? undefined : timeText(new Date(time * 1000), now);
  const who = [by && `by ${by}`, when, address && `from ${address}`]
    .filter((part) => part !== undefined)
    .join(", ");
  const [first, ...others] = differences;
  if (first === undefined) return who;
  const more = others.length > 0 ? `, and ${others.length} more` : "";
  return `${first}${more}${who === "" ? "" : ` (${who})`}`;
}

/** The time of day where the person is, with the date if that isn't today's. */
export function timeText(time: Date, now = new Date()): string {
  const two = (number: number): string => String(number).padStart(2, "0");
  const date = `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())}`;
  const clock = `${two(time.getHours())}:${two(time.getMinutes())}`;
  return time.toDateString() === now.toDateString() ? clock : `${date} ${clock}`;
}
