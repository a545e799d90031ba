import { errorText, UsageError } from "../util/errors";
import type { Place, Pulumi } from "./cli/runner";
import type { RehearsedStack } from "./desiredState";
import type { Options } from "./stackOptions";

/** The output and exit code of a CLI command. */
export interface Answer {
  readonly text: string;
  readonly code: number;
}

/** The dependencies that are injected into every CLI command. */
export interface Tools {
  readonly place: Place;
  readonly pulumi: Pulumi;
  readonly rehearse: (options: Options) => Promise<RehearsedStack>;
  /** Prints a progress message to stderr, separately from the command's result. */
  readonly say: (text: string) => void;
}

/** Runs a CLI command with the arguments that follow its name. */
export type Command = (args: readonly string[], context: Tools) => Promise<Answer>;

/** Converts an error to a result, with exit code 2 for a `UsageError` and 1 otherwise. */
export function failureAnswer(error: unknown): Answer {
  return { text: `${errorText(error)}\n`, code: error instanceof UsageError ? 2 : 1 };
}
