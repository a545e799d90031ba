import { print } from "./output";
import { confirm } from "./prompt";

/** Terminal interaction of a command that asks for confirmation. */
export interface Prompter {
  readonly isTerminal: boolean;
  readonly confirm: (question: string) => Promise<boolean>;
  readonly log: (text: string) => void;
}

export function createTerminalPrompter(): Prompter {
  return { isTerminal: process.stdin.isTTY, confirm, log: print };
}
