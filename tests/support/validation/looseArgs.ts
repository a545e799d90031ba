import { resolveSettings } from "../../../components/resolve";
import { Problems } from "../../../components/validation/collectValidationErrors";
import type { OpenNebulaArgs } from "../../../index";
import { minimal } from "../scenarios";

/** Arguments without type checking, as another language or a stack configuration file can pass them. */
export type LooseArgs = Readonly<Record<string, unknown>>;

/** Merges unchecked arguments into the minimal ones. */
export function withMinimalArgs(args: LooseArgs): OpenNebulaArgs {
  return { ...minimal, ...args };
}

/** The message with which the arguments are refused; "" when they are allowed. */
export function refusalOf(args: LooseArgs, name = "one"): string {
  try {
    resolveSettings(name, withMinimalArgs(args));
    return "";
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** The sentences of the message, one for each problem. */
export function problemsOf(args: LooseArgs, name = "one"): string[] {
  return refusalOf(args, name).split("\n  - ").slice(1);
}

/** The sentences that a part of the resolution adds. */
export function collected(resolve: (problems: Problems) => unknown): readonly string[] {
  const problems = new Problems();
  resolve(problems);
  return problems.all;
}
