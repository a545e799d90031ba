import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { type Declaration, flag, option, type OptionTable, type Values } from "../args/commandSpec";
import { type helpOption, readArguments, type Readable } from "../args/parse";
import { stackMeantBy } from "../args/suggestions";
import { Failure } from "../util/errors";
import { readProject } from "../yaml/projectFile";
import type { Place, Pulumi } from "./cli/runner";
import { selectedStack } from "./selectedStack";

/** What the commands know that read a stack. */
export interface Options {
  readonly stack: string;
  /** Folder of the project. */
  readonly cwd: string;
  /** The program; without one, what the project names. */
  readonly program: string | undefined;
  /** Answer with one JSON document. */
  readonly json: boolean;
  /** Versions of the engine that the project takes, as written. */
  readonly requiredEngine: string | undefined;
  /** Leave out what the program prints. */
  readonly quiet?: boolean | undefined;
}

/** Where a command runs, and how it asks Pulumi. */
interface Means {
  readonly place: Place;
  readonly pulumi: Pulumi;
}

/** Options of all these commands, for their explanations. */
export const stackOption = {
  ...option("NAME", "the stack (default: the selected one)"),
  short: "s",
} as const;
export const jsonOption = flag("print JSON");
/** For verbs that are about one front-end. */
export const frontEndOption = option("NAME", "the front-end, if the stack has several");

const common = {
  stack: stackOption,
  cwd: { type: "string" },
  program: { type: "string" },
} as const;

/** What a command knows whose own options are declared so. */
export type Given<One extends Declaration> = Written<One["options"]> & Options;

/** What stands in the command line of such a command. */
type Written<Own extends OptionTable> = Values<Own> &
  Values<typeof common & { help: typeof helpOption }> & { readonly words: readonly string[] };

/** Reads the command line of a verb that reads a stack; undefined where it only asks for help. */
export async function readOptions<const Own extends OptionTable>(
  declaration: Readable<Own>,
  args: readonly string[],
  tools: Means,
): Promise<Given<Declaration<Own>> | undefined> {
  const written = readLine(declaration, args, tools.place.env);
  return written.help ? undefined : withStack(written, tools);
}

/** Reads such a command line, and asks nobody which stack is meant. */
export function readLine<const Own extends OptionTable>(
  declaration: Readable<Own>,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Written<Own> {
  const options = { ...declaration.options, ...common };
  // TypeScript doesn't see that all of them are the own ones and the common ones.
  return readArguments({ ...declaration, options }, args, env) as Written<Own>;
}

/** The same, with the stack and the files that are meant. */
export async function withStack<const Own extends OptionTable>(
  written: Written<Own>,
  { place, pulumi }: Means,
): Promise<Given<Declaration<Own>>> {
  const pathOf = (given: string | undefined): string | undefined =>
    given === undefined ? undefined : resolve(place.folder, given);
  const cwd = pathOf(written.cwd) ?? place.folder;
  if (!existsSync(cwd)) throw new Failure(`--cwd ${cwd}: there is no such folder; name one.`);
  const { requiredEngine } = readProject(cwd);
  const stack =
    stackMeantBy(written.stack) ?? (await selectedStack(pulumi, { ...place, folder: cwd }));
  const json = "json" in written && written.json === true;
  const meant: Options = { cwd, program: pathOf(written.program), stack, requiredEngine, json };
  return Object.assign({}, written, meant);
}
