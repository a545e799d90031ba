import { errorText, UsageError } from "../util/errors";
import type { Place, Pulumi } from "./cli/runner";
import type { RehearsedStack } from "./desiredState";
import type { Options } from "./stackOptions";

/** Output of a command, and its exit code. */
export interface Answer {
  readonly text: string;
  readonly code: number;
}

/** Tools of a verb. */
export interface Tools {
  readonly place: Place;
  readonly pulumi: Pulumi;
  readonly rehearse: (options: Options) => Promise<RehearsedStack>;
  /** Prints progress apart from the answer. */
  readonly say: (text: string) => void;
}

/** Runs a verb with the words after it. */
export type Command = (args: readonly string[], tools: Tools) => Promise<Answer>;

/** The answer of a command that fails: exit code 2 for wrong input, else 1. */
export function failureAnswer(error: unknown): Answer {
  return { text: `${errorText(error)}\n`, code: error instanceof UsageError ? 2 : 1 };
}
