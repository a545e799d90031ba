import { createInterface } from "node:readline/promises";
import { UsageError } from "../util/errors";
import { print } from "./output";

/** Prompts for a line of input. Returns undefined on Ctrl-C or Ctrl-D. */
export async function promptLine(question: string): Promise<string | undefined> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const closed = new Promise<undefined>((resolve) => {
    terminal.once("close", () => {
      resolve(undefined);
    });
  });
  const answer = await Promise.race([terminal.question(question).catch(() => undefined), closed]);
  terminal.close();
  // Print a newline after Ctrl-C or Ctrl-D, which leave the cursor on the prompt's line.
  if (answer === undefined) process.stderr.write("\n");
  return answer?.trim();
}

/** Asks a yes/no question that defaults to no. */
export async function confirm(question: string): Promise<boolean> {
  return /^y(es)?$/i.test((await promptLine(`${question} (y/N) `)) ?? "");
}

/** Terminal interaction of a command that asks for confirmation. */
export interface Prompter {
  readonly isTerminal: boolean;
  readonly confirm: (question: string) => Promise<boolean>;
  readonly log: (text: string) => void;
}

export function createTerminalPrompter(): Prompter {
  return { isTerminal: process.stdin.isTTY, confirm, log: print };
}

/** Throws unless the user agrees or has passed --yes. `hint` says how to proceed with --json or without a terminal. */
export async function requireConfirmation(
  question: string,
  hint: string,
  options: Partial<Prompter & Record<"yes" | "json", boolean>>,
): Promise<void> {
  const { yes, json, ...prompter } = { ...createTerminalPrompter(), ...options };
  if (yes) return;
  if (json || !prompter.isTerminal) throw new UsageError("ConfirmationRequired", hint);
  if (!(await prompter.confirm(question))) throw new UsageError("Canceled", "Nothing was changed.");
}
