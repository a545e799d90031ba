import type { OpenNebulaArgs } from "../../../index";
import { minimal } from "../scenarios";

/** Arguments without type checking, as another language or a stack configuration file can pass them. */
export type LooseArgs = Readonly<Record<string, unknown>>;

/** Merges unchecked arguments into the minimal ones. */
export function withMinimalArgs(args: LooseArgs): OpenNebulaArgs {
  return { ...minimal, ...args };
}
