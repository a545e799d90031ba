import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { toStackName } from "../args/hints";
import {
  type ParsedArguments,
  parseCommandArguments,
  type ParsingSpec,
  formatHelp,
} from "../args/parser";
import {
  type CommandSpec,
  flag,
  option,
  type OptionSpecs,
  stackOption,
  type OptionValues,
} from "../args/spec";
import { UsageError } from "../util/errors";
import { readProject } from "../yaml/project";
import type { CommandContext, CommandResult, CommandHandler } from "./commandContext";
import { getSelectedStack, type StackOptions } from "./defaultStack";

type PulumiContext = Pick<CommandContext, "execOptions" | "pulumi">;

export { stackOption, type StackOptions };
export const jsonOption = flag("print JSON");
export const frontEndOption = option("NAME", "front-end name, if the stack has several");

const commonOptions = {
  stack: stackOption,
  cwd: { type: "string" },
  program: { type: "string" },
} as const;

export type StackCommandOptions<Spec extends CommandSpec> = StackArguments<Spec["options"]> &
  StackOptions;

export type StackArguments<Specs extends OptionSpecs> = ParsedArguments<Specs> &
  OptionValues<typeof commonOptions>;

/** Creates the handler of a command that reads a stack. The handler prints the help, or calls `run`. */
export function createStackCommand<const Specs extends OptionSpecs>(
  spec: CommandSpec<Specs>,
  run: (
    options: StackOptions & StackArguments<Specs>,
    context: CommandContext,
  ) => Promise<CommandResult>,
): CommandHandler {
  return async (args, context) => {
    const options = await parseStackOptions(spec, args, context);
    return options ? run(options, context) : { text: formatHelp(spec), code: 0 };
  };
}

/** Parses the arguments of a command that reads a stack, and resolves the stack. Returns undefined for --help. */
export async function parseStackOptions<const Specs extends OptionSpecs>(
  spec: ParsingSpec<Specs>,
  args: readonly string[],
  context: PulumiContext,
): Promise<StackCommandOptions<CommandSpec<Specs>> | undefined> {
  const parsed = parseStackArguments(spec, args);
  return parsed.help ? undefined : resolveStackOptions(parsed, context);
}

/** Parses the arguments of a command that reads a stack, without running Pulumi to resolve the stack. */
export function parseStackArguments<const Specs extends OptionSpecs>(
  spec: ParsingSpec<Specs>,
  args: readonly string[],
): StackArguments<Specs> {
  const options = { ...spec.options, ...commonOptions };
  // The cast is needed because TypeScript can't infer the type of the merged common and command-specific options.
  return parseCommandArguments({ ...spec, options }, args) as StackArguments<Specs>;
}

export async function resolveStackOptions<const Specs extends OptionSpecs>(
  parsed: StackArguments<Specs>,
  { execOptions, pulumi }: PulumiContext,
): Promise<StackCommandOptions<CommandSpec<Specs>>> {
  const resolvePath = (path: string | undefined): string | undefined =>
    path === undefined ? undefined : resolve(execOptions.cwd, path);
  const cwd = resolvePath(parsed.cwd) ?? execOptions.cwd;
  if (!existsSync(cwd)) {
    throw new UsageError("DirectoryNotFound", `--cwd ${cwd}: no such directory.`);
  }
  const { requiredEngine } = readProject(cwd);
  const stack =
    toStackName(parsed.stack) ?? (await getSelectedStack(pulumi, { ...execOptions, cwd }));
  const json = "json" in parsed && parsed.json === true;
  const program = resolvePath(parsed.program);
  const resolved: StackOptions = { cwd, program, stack, requiredEngine, json };
  return Object.assign({}, parsed, resolved);
}
