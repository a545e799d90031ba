import type { Command } from "commander";
import { shell } from "../../../components/util";
import { UsageError } from "../util/errors";
import { buildCommand, resolveSubcommand, unwrap } from "./commander";
import type { Declaration, OptionTable } from "./commandSpec";
import { usageOf } from "./help";

/** Declares a second-level command, such as `drain` in `hypervisors drain`. */
export interface Action {
  /** Syntax of the arguments in the usage line. */
  readonly form: string;
  /** Sentences for the help, starting with an imperative verb. */
  readonly does: string;
  readonly example: string;
  /** Options of the parent command that only this subcommand accepts. */
  readonly own?: readonly string[];
  /** Synonyms for which the error message suggests this subcommand. */
  readonly also?: readonly string[];
}

/** Declares a command that has subcommands. */
export interface ActiveVerb<Name extends string = string> extends Declaration {
  readonly actions: Readonly<Record<Name, Action>>;
  /** Hints for subcommands that users expect but that don't exist, by name. */
  readonly elsewhere?: Readonly<Record<string, string>>;
}

/** Formats the subcommand names for the usage line. */
export function actionList(subcommands: ActiveVerb["actions"]): string {
  return `<${Object.keys(subcommands).join("|")}>`;
}

function buildGroup({ verb, actions }: ActiveVerb, options?: OptionTable): Command {
  const group = buildCommand(verb, options);
  for (const [name, spec] of Object.entries(actions)) {
    group.command(name).summary(unwrap(spec.does));
  }
  return group;
}

/** Returns the `--help` text of the subcommand that `args` name, or otherwise of the parent command. */
export function actionUsage(spec: ActiveVerb, args: readonly string[]): string {
  const name = args.find((arg) => Object.hasOwn(spec.actions, arg)) ?? "";
  const selected = spec.actions[name];
  const hidden = Object.values(spec.actions).flatMap((subcommand) =>
    subcommand === selected ? [] : (subcommand.own ?? []),
  );
  const options = Object.fromEntries(
    Object.entries(spec.options).filter(([option]) => !hidden.includes(option)),
  );
  const parent = { ...spec, form: spec.forms ?? "", forms: undefined };
  return selected === undefined
    ? usageOf(parent, buildGroup(spec, options))
    : usageOf({ ...parent, ...selected }, buildCommand(`${spec.verb} ${name}`, options));
}

/** Returns the subcommand that the first positional argument names. Throws a `UsageError` if there is no such subcommand. */
export function chosenAction<Name extends string>(
  spec: ActiveVerb<Name>,
  [first = "", ...rest]: readonly string[],
): Name {
  const names = Object.keys(spec.actions) as Name[];
  const misplaced = names.find((name) => rest.includes(name));
  const synonym = names.find((name) => spec.actions[name].also?.includes(first));
  const suggestion = misplaced === undefined ? synonym : shell`${spec.verb} ${misplaced} ${first}`;
  const alternative = new Map(Object.entries(spec.elsewhere ?? {})).get(first);
  const hint =
    suggestion === undefined
      ? alternative && `Hint: ${alternative}.`
      : `Did you mean ${suggestion}?`;
  return resolveSubcommand(buildGroup(spec), first, hint) as Name;
}

/** Rejects options that belong to another subcommand. */
export function checkOwn<Name extends string>(
  { actions }: ActiveVerb<Name>,
  selected: Name,
  values: Readonly<Record<string, unknown>>,
): void {
  for (const [name, { own = [] }] of Object.entries<Action>(actions)) {
    const option = own.find((key) => (values[key] ?? false) !== false);
    if (name !== selected && option !== undefined) {
      throw new UsageError("UnknownOption", `--${option} applies only to \`${name}\`.`);
    }
  }
}
