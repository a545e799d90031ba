import { createInterface } from "node:readline/promises";
import type { Readable } from "node:stream";
import { answerTo } from "../../../lib/terminal/prompt";
import { Failure } from "../../../lib/util/errors";
import { enumeratedBriefly } from "../../../lib/util/text";
import type { Plan } from "./plan";

/** True if somebody can be asked. */
export function canAsk(): boolean {
  return process.stdin.isTTY && process.stdout.isTTY;
}

/** The question before an update, and what Enter means: no where something is deleted, or a line has "!". */
export function questionOf({ isGrave, deleted }: Pick<Plan, "deleted" | "isGrave">) {
  const isYes = !isGrave && deleted.length === 0;
  const deletion = deleted.length === 0 ? "" : `This deletes ${enumeratedBriefly(deleted)}.\n`;
  const mark = isGrave ? 'Read the lines with "!" first. ' : "";
  const text = `${mark}Do this? (${isYes ? "Y/n" : "y/N"}, f shows the fields) `;
  return { deletion, text, isYes };
}

/** Asks whether to carry a plan out. */
export async function isWanted(plan: Plan, showFields: () => void): Promise<boolean> {
  const { deletion, text: question, isYes } = questionOf(plan);
  process.stderr.write(deletion);
  for (;;) {
    const answer = (await answerTo(question)) ?? "no";
    if (/^y(es)?$/i.test(answer) || (answer === "" && isYes)) return true;
    if (answer === "" || /^no?$/i.test(answer)) return false;
    if (/^f/i.test(answer)) showFields();
  }
}

/** Asks for a secret, and doesn't show what is typed; undefined if nobody answers. */
export async function hiddenAnswer(question: string): Promise<string | undefined> {
  const { stdin, stderr } = process;
  stderr.write(question);
  stdin.setRawMode(true);
  try {
    return await typed(stdin);
  } finally {
    stdin.setRawMode(false).pause();
    stderr.write("\n");
  }
}

/** What is typed or pasted until a value has ended; undefined for Ctrl-C and Ctrl-D. */
export async function typed(input: Readable): Promise<string | undefined> {
  let text = "";
  for await (const chunk of input.iterator({ destroyOnReturn: false })) {
    for (const letter of String(chunk)) {
      const isEnd = letter === "\r" || letter === "\n";
      if (isEnd && !goesOn(text)) return text;
      if (letter === "\u0003" || letter === "\u0004") return undefined;
      const isTaken = letter === "\u007F" || letter === "\b";
      text = isTaken ? text.slice(0, -1) : text + (isEnd ? "\n" : letter);
    }
  }
  return undefined;
}

/** True if more lines belong to a value: a key has a last line of its own, and after a kubeconfig comes an empty one. */
function goesOn(text: string): boolean {
  if (text.startsWith("-----BEGIN ")) return !/^-----END [^-]+-----\s*$/m.test(text);
  return text.startsWith("apiVersion:") && !text.endsWith("\n");
}

/** Asks for the value of each setting. Without a terminal, they are lines of the input. */
export async function secretAnswers(paths: readonly string[]): Promise<string[]> {
  const given =
    process.stdin.isTTY || paths.length === 0
      ? undefined
      : await valuesIn(process.stdin, paths.length);
  const values: string[] = [];
  for (const [at, path] of paths.entries()) {
    const hint = path.endsWith("kubeconfig") ? " (an empty line ends it)" : "";
    const value = given === undefined ? await hiddenAnswer(`${path}${hint}: `) : given[at];
    if (value === undefined) throw new Failure(`${path} has no value; nothing was changed.`);
    values.push(value);
  }
  return values;
}

/** The first values in a text, of which most have one line. */
export async function valuesIn(input: Readable, count: number): Promise<string[]> {
  const values: string[] = [];
  let begun: string | undefined;
  for await (const line of createInterface({ input })) {
    const text = begun === undefined ? line : `${begun}\n${line}`;
    begun = goesOn(text) ? text : undefined;
    if (begun === undefined && values.push(text) === count) return values;
  }
  return begun === undefined ? values : [...values, begun];
}
