import { createInterface } from "node:readline/promises";

/** Asks in the terminal, and answers with what is typed; undefined for Ctrl-C and Ctrl-D. */
export async function answerTo(question: string): Promise<string | undefined> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const closed = new Promise<undefined>((resolve) => {
    terminal.once("close", () => {
      resolve(undefined);
    });
  });
  const answer = await Promise.race([terminal.question(question).catch(() => undefined), closed]);
  terminal.close();
  // Nobody has ended the line.
  if (answer === undefined) process.stderr.write("\n");
  return answer?.trim();
}

/** Asks in the terminal; true for "y" and "yes". */
export async function isConfirmed(question: string): Promise<boolean> {
  return /^y(es)?$/i.test((await answerTo(`${question} (y/N) `)) ?? "");
}
