import { CodedError, getErrorMessage, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import type { CommandResult } from "../../lib/pulumi/commandContext";
import { UsageError } from "../../lib/util/errors";
import { formatJson, type JsonObject } from "../../lib/util/json";
import type { MigrationContext } from "./context";
import { sanitize } from "./program";

/** Returns the result of a cutover or rollback, which has failed if there are any `failures`. */
export function buildResult(
  { options }: MigrationContext,
  summary: string,
  failures: readonly string[] = [],
  details: JsonObject = {},
): CommandResult {
  const code = failures.length === 0 ? 0 : 1;
  if (options.json) return { text: formatJson({ ok: code === 0, ...details, failures }), code };
  const lines = failures.map((failure) => `Failed: ${sanitize(failure, 600)}`);
  return { text: `${[...lines, summary].join("\n")}\n`, code };
}

/** Returns a complete `migrate` command for this stack. */
export function formatCommand({ options }: MigrationContext, ...args: readonly string[]): string {
  return `${commandName} ${shell`migrate ${args} --stack ${options.stack}`}`;
}

/** Returns an error with the same code and exit code, whose message also reports the state of the cloud. */
export function appendState(error: unknown, state: string): CodedError {
  const Class = error instanceof UsageError ? UsageError : CodedError;
  const code = error instanceof CodedError ? error.code : "MigrationFailed";
  return new Class(code, `${getErrorMessage(error).trimEnd()}\n${state}`, { cause: error });
}

/** Throws an error that lists the first problems, if there are any. */
export function rejectProblems(heading: string, problems: readonly string[]): void {
  if (problems.length === 0) return;
  const lines = problems.slice(0, 20).map((problem) => sanitize(problem, 600));
  const more = problems.length > lines.length ? [`and ${problems.length - lines.length} more`] : [];
  throw new CodedError("MigrationBlocked", [heading, ...lines, ...more].join("\n  "));
}
