import { enumerated } from "../util/text";
import type { Step } from "./compare/step";
import type { FrontEndChange } from "./frontEndChange";

/** The order of a plan's sentences. */
export const weights = {
  data: 0,
  loss: 1,
  upgrade: 2,
  restart: 3,
  hypervisors: 4,
  address: 5,
  keys: 6,
  image: 7,
  object: 8,
  unknown: 9,
} as const;

/** One sentence of the plan. */
export interface Sentence {
  readonly weight: keyof typeof weights;
  /** Something is deleted or replaced, or data is affected. */
  readonly grave: boolean;
  readonly text: string;
  /** The steps that it explains. */
  readonly about: readonly Step[];
  /** The same as a part of the sentence about a restart. Without it, the sentence always stands alone. */
  readonly clause?: string;
  /** Work that makes the restart longer, and nobody can say how much. */
  readonly work?: string;
  /** Only in the sentence about a restart. */
  readonly restart?: Restart;
}

/** A restart of the front-end, and what comes with it. */
export interface Restart {
  /** The front-end restarts, and why. */
  readonly head: string;
  /** What doesn't answer meanwhile; it runs before and afterwards. */
  readonly away: readonly string[];
  /** Time without an answer, and in numbers. */
  readonly time: string;
  readonly seconds: number;
  /** Work that makes it longer, such as "an upgrade of the database". */
  readonly work: readonly string[];
  readonly clauses: readonly string[];
}

/** A sentence that explains steps. */
export function sentence(
  weight: Sentence["weight"],
  text: string,
  about: readonly Step[],
  grave = false,
): Sentence {
  return { weight, text, about, grave };
}

/** What happens, and then what that means: "a: b, c, and d." */
export function composed(head: string, clauses: readonly string[]): string {
  const text = listed(clauses);
  const begun = head.charAt(0).toUpperCase() + head.slice(1);
  return text === "" ? `${begun}.` : `${begun}: ${text}.`;
}

/** "a", "a, and b", "a, b, and c", for parts that are whole sentences. */
export function listed(clauses: readonly string[]): string {
  return clauses.length < 2
    ? clauses.join()
    : `${clauses.slice(0, -1).join(", ")}, and ${clauses.at(-1) ?? ""}`;
}

/** The sentence about a restart. */
export function restartSentence(restart: Restart, about: readonly Step[], grave = false): Sentence {
  const { head, away, time, work, clauses } = restart;
  const more = work.length === 0 ? "" : `, and as long as ${enumerated(work)} takes`;
  const outage = `${enumerated(away)} are down for about ${time}${more}`;
  const text = composed(head, [outage, "virtual machines keep running", ...clauses]);
  return { weight: grave ? "upgrade" : "restart", text, about, grave, restart };
}

// More than these make a sentence that nobody reads to its end.
const mostClauses = 3;

/** The same sentences, with a restart and what comes with it in one. */
export function joined(sentences: readonly Sentence[]): Sentence[] {
  const main = sentences.find(({ restart }) => restart !== undefined);
  // What another argument does keeps a sentence that names it.
  const isSame = ({ text }: Sentence): boolean =>
    (/ because (.+?) changes?\b/.exec(text)?.[1]?.match(/`[^`]+`/g) ?? []).every((name) =>
      main?.restart?.head.includes(name),
    );
  const parts = sentences.filter((one) => one.clause !== undefined && isSame(one));
  if (main?.restart === undefined || parts.length === 0 || parts.length > mostClauses) {
    return [...sentences];
  }
  const { clauses, work } = main.restart;
  const restart = {
    ...main.restart,
    clauses: [...clauses, ...new Set(parts.flatMap(({ clause }) => clause ?? []))],
    work: [...work, ...parts.flatMap((one) => one.work ?? [])],
  };
  const about = [...new Set([main, ...parts].flatMap((one) => one.about))];
  const whole = restartSentence(
    restart,
    about,
    [main, ...parts].some(({ grave }) => grave),
  );
  return [whole, ...sentences.filter((one) => one !== main && !parts.includes(one))];
}

/** Sentences, with false or undefined for those that don't apply. */
export type Sentences = readonly (Sentence | false | undefined)[];

/** Explains one aspect of a front-end's change. */
export type Rule = (change: FrontEndChange) => Sentences;
