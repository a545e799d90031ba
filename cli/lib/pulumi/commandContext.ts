import { getErrorMessage, UsageError } from "../util/errors";
import type { ExecOptions, PulumiCli } from "./cli/runner";
import type { StackOptions } from "./defaultStack";
import type { DeployedValues, DesiredState } from "./desiredState";

/** The output and exit code of a CLI command. */
export interface CommandResult {
  readonly text: string;
  readonly code: number;
}

/** The dependencies that are injected into every CLI command. */
export interface CommandContext {
  readonly execOptions: ExecOptions;
  readonly pulumi: PulumiCli;
  readonly evaluate: (options: StackOptions, values?: DeployedValues) => Promise<DesiredState>;
  /** Prints a progress message to stderr, separately from the command's result. */
  readonly log: (text: string) => void;
}

/** Runs a CLI command with the arguments that follow its name. */
export type CommandHandler = (
  args: readonly string[],
  context: CommandContext,
) => Promise<CommandResult>;

/** Converts an error to a result, with exit code 2 for a `UsageError` and 1 otherwise. */
export function toErrorResult(error: unknown): CommandResult {
  return { text: `${getErrorMessage(error)}\n`, code: error instanceof UsageError ? 2 : 1 };
}
