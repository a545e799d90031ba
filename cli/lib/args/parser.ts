import {
  Command,
  CommanderError,
  InvalidArgumentError,
  Option as CommanderOption,
} from "commander";
import { UsageError } from "../util/errors";
import { capitalize } from "../util/format";
import { findArgumentHint, findOptionHint } from "./hints";
import type { CommandSpec, OptionSpec, OptionSpecs, OptionValues } from "./spec";

/** The CLI invocation shown in help and messages. It works both in a clone and in a user's project. */
export const commandName = "npx opennebula-kubernetes";

/** The parts of a `CommandSpec` that parsing needs. */
export type ParsingSpec<Specs extends OptionSpecs> = Pick<
  CommandSpec<Specs>,
  "name" | "options" | "argumentsHelp"
>;

/** A parsed command line: the option values, `--help`, and the positional arguments. */
export type ParsedArguments<Specs extends OptionSpecs> = OptionValues<Specs> & {
  readonly help: boolean;
  readonly positionals: readonly string[];
};

export function hasHelpFlag(args: readonly string[]): boolean {
  return args.includes("--help") || args.includes("-h");
}

/** Parses a command's arguments. Throws a `UsageError` if they are invalid. */
export function parseCommandArguments<const Specs extends OptionSpecs>(
  { name, options: ownOptions, argumentsHelp }: ParsingSpec<Specs>,
  argv: readonly string[],
): ParsedArguments<Specs> {
  const options: OptionSpecs = {
    ...ownOptions,
    help: { type: "boolean", short: "h", default: false },
  };
  // With --help, don't parse the other arguments, so that invalid ones can't prevent the help from being shown.
  const args = hasHelpFlag(argv) ? ["--help"] : argv;
  checkHyphens(args, Object.keys(options));
  const command = buildCommand(name, options)
    .helpOption(false)
    .allowExcessArguments(argumentsHelp !== undefined);
  for (const option of command.options.filter(({ required }) => required)) {
    option.argParser<string | string[] | undefined>((value, previous) => {
      // Commander would accept `--stack --json` as a stack named "--json".
      if (value === "" || (/^-./.test(value) && args.includes(value))) {
        throw new InvalidArgumentError("The option requires a value.");
      }
      if (options[option.name()]?.multiple === true) return [previous ?? [], value].flat();
      if (previous === undefined || previous === value) return value;
      throw new InvalidArgumentError(`The option is already set to '${String(previous)}'.`);
    });
  }
  parseArguments(command, args, (code) => {
    if (code === "ExcessArguments") return findArgumentHint(command.args[0] ?? "", name, options);
    return code === "UnknownOption" ? findOptionHint(command.args, options) : undefined;
  });
  const values = command.options.flatMap((option) => {
    const parsed: unknown = command.getOptionValue(option.attributeName());
    const value = parsed ?? options[option.name()]?.default;
    return value === undefined ? [] : [[option.name(), value] as const];
  });
  const parsed = Object.fromEntries(values) as OptionValues<Specs> & { help: boolean };
  return { ...parsed, positionals: command.args };
}

/** Rejects `-stack live`, which would parse as `-s tack` and a positional argument. */
export function checkHyphens(args: readonly string[], names: readonly string[]): void {
  for (const arg of args) {
    if (arg === "--") return;
    const [, name = ""] = /^-([^-=][^=]+)/.exec(arg) ?? [];
    if (names.includes(name)) {
      throw new UsageError("UnknownOption", `Unknown option '-${name}'. Did you mean --${name}?`);
    }
  }
}

export function formatHelp(
  spec: CommandSpec,
  command = buildCommand(spec.name, spec.options),
): string {
  const syntax = spec.usage ?? (spec.argumentsHelp === undefined ? "" : "[arguments]");
  const sections = [
    command
      .usage(`[options] ${syntax}`.trimEnd())
      .description(unwrap(spec.description))
      .helpInformation(),
    spec.argumentsHelp,
    `Example: ${commandName} ${spec.name} ${spec.example}`,
    spec.notes,
  ];
  return sections.flatMap((text) => (text === undefined ? [] : `${text.trimEnd()}\n`)).join("\n");
}

/** Builds a commander `Command` that throws instead of printing errors and exiting. */
export function buildCommand(name: string, options: OptionSpecs = {}): Command {
  const command = new Command(`${commandName} ${name}`.trimEnd())
    .exitOverride()
    .configureOutput({ writeErr: () => undefined })
    .helpCommand(false)
    .configureHelp({
      helpWidth: 100,
      optionTerm: ({ flags }) => flags.replace(/[<>]/g, ""),
      subcommandTerm: (subcommand) => subcommand.name(),
    });
  for (const [key, spec] of Object.entries(options)) command.addOption(buildOption(key, spec));
  return command;
}

function buildOption(name: string, spec: OptionSpec): CommanderOption {
  const short = spec.short === undefined ? "" : `-${spec.short}, `;
  const value = spec.type === "string" ? ` <${spec.value ?? "VALUE"}>` : "";
  return new CommanderOption(`${short}--${name}${value}`, unwrap(spec.description ?? "")).hideHelp(
    spec.description === undefined,
  );
}

/** Removes the line breaks inside paragraphs, because commander wraps descriptions itself. */
export function unwrap(text: string): string {
  return text.replace(/(?<=\S)\n(?=\S)/g, " ");
}

/**
 * Parses `args`, and rethrows commander's errors as `UsageError`s: "commander.unknownOption" becomes "UnknownOption". A hint from
 * `findHint` replaces commander's spelling suggestion.
 */
function parseArguments(
  command: Command,
  args: readonly string[],
  findHint: (code: string) => string | undefined,
): void {
  try {
    command.parse(args, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    const code = capitalize(error.code.replace("commander.", ""));
    const [problem = "", suggestion] = error.message.replace("error: ", "").split("\n");
    const lines = [
      `${capitalize(problem).replace(/\.$/, "")}.`,
      findHint(code) ?? suggestion?.replace(/^\((.*)\)$/, "$1"),
      `Run \`${command.name()} --help\` for usage.`,
    ];
    throw new UsageError(code, lines.filter((line) => line !== undefined).join("\n"));
  }
}

/** Has commander look up a subcommand by name, and returns that name. Throws a `UsageError` if there is no match. */
export function resolveSubcommand(command: Command, name: string, hint?: string): string {
  let resolved = name;
  for (const subcommand of command.commands) {
    subcommand.action(() => void (resolved = subcommand.name()));
  }
  parseArguments(command, ["--", name], () => hint);
  return resolved;
}
