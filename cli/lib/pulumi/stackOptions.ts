import { existsSync } from "node:fs";
import { resolve } from "node:path";
import {
  type Declaration,
  flag,
  option,
  type OptionTable,
  stackOption,
  type Values,
} from "../args/commandSpec";
import { type ParsedArguments, readArguments, type Readable } from "../args/parse";
import { stackMeantBy } from "../args/suggestions";
import { UsageError } from "../util/errors";
import { readProject } from "../yaml/projectFile";
import type { Place, Pulumi } from "./cli/runner";
import { selectedStack } from "./selectedStack";

/** The options that all commands that read a stack share. */
export interface Options {
  readonly stack: string;
  /** The project directory. */
  readonly cwd: string;
  /** Path of the program. Undefined for the one in Pulumi.yaml. */
  readonly program: string | undefined;
  /** Print the result as one JSON document. */
  readonly json: boolean;
  /** The `requiredPulumiVersion` of Pulumi.yaml. */
  readonly requiredEngine: string | undefined;
  /** Suppress the program's output. */
  readonly quiet?: boolean | undefined;
}

interface PulumiContext {
  readonly place: Place;
  readonly pulumi: Pulumi;
}

export { stackOption };
export const jsonOption = flag("print JSON");
export const frontEndOption = option("NAME", "front-end name, if the stack has several");

const commonOptions = {
  stack: stackOption,
  cwd: { type: "string" },
  program: { type: "string" },
} as const;

/** The resolved options of a command that reads a stack. */
export type Given<Spec extends Declaration> = StackArguments<Spec["options"]> & Options;

type StackArguments<Specs extends OptionTable> = ParsedArguments<Specs> &
  Values<typeof commonOptions>;

/** Parses the arguments of a command that reads a stack, and resolves the stack. Returns undefined for --help. */
export async function readOptions<const Specs extends OptionTable>(
  spec: Readable<Specs>,
  args: readonly string[],
  context: PulumiContext,
): Promise<Given<Declaration<Specs>> | undefined> {
  const parsed = readLine(spec, args, context.place.env);
  return parsed.help ? undefined : withStack(parsed, context);
}

/** Parses the arguments of a command that reads a stack, without running Pulumi to resolve the stack. */
export function readLine<const Specs extends OptionTable>(
  spec: Readable<Specs>,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): StackArguments<Specs> {
  const options = { ...spec.options, ...commonOptions };
  // TypeScript can't split the values of the merged table into their two parts.
  return readArguments({ ...spec, options }, args, env) as StackArguments<Specs>;
}

/** Resolves the paths and the stack name in parsed arguments. */
export async function withStack<const Specs extends OptionTable>(
  parsed: StackArguments<Specs>,
  { place: execOptions, pulumi }: PulumiContext,
): Promise<Given<Declaration<Specs>>> {
  const resolvePath = (path: string | undefined): string | undefined =>
    path === undefined ? undefined : resolve(execOptions.folder, path);
  const cwd = resolvePath(parsed.cwd) ?? execOptions.folder;
  if (!existsSync(cwd)) {
    throw new UsageError("DirectoryNotFound", `--cwd ${cwd}: no such directory.`);
  }
  const { requiredEngine } = readProject(cwd);
  const stack =
    stackMeantBy(parsed.stack) ?? (await selectedStack(pulumi, { ...execOptions, folder: cwd }));
  const json = "json" in parsed && parsed.json === true;
  const resolved: Options = {
    cwd,
    program: resolvePath(parsed.program),
    stack,
    requiredEngine,
    json,
  };
  return Object.assign({}, parsed, resolved);
}
