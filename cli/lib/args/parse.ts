import { parseArgs } from "node:util";
import { shell } from "../../../components/util";
import { Failure } from "../util/errors";
import type { Declaration, OptionTable, Values } from "./commandSpec";
import { withNpmOptions } from "./npmConfig";
import { optionAdvice, optionMeantBy, stackMeantBy, wordHabit } from "./suggestions";

/** The command as people type it, in a clone as in a program of their own. */
export const commandName = "npx opennebula-kubernetes";

/** The option of every verb that shows how it is used. */
export const helpOption = { type: "boolean", short: "h", default: false } as const;

/** What has to be known of a verb to read its command line. */
export type Readable<All extends OptionTable> = Pick<
  Declaration<All>,
  "verb" | "options" | "forms"
>;

/** True if a command line only asks for help. */
export function asksForHelp(args: readonly string[]): boolean {
  return args.some((option) => option === "--help" || option === "-h");
}

/**
 * Reads a verb's options, also those that npm took for its own, and its words if it takes any. An error says in one line what
 * is wrong.
 */
export function readArguments<const All extends OptionTable>(
  { verb, options: own, forms }: Readable<All>,
  given: readonly string[],
  env: NodeJS.ProcessEnv,
): Values<All & { help: typeof helpOption }> & { readonly words: readonly string[] } {
  const options = { ...own, help: helpOption };
  // Who asks for help may not know yet how to write the rest.
  if (asksForHelp(given)) {
    return { ...parseArgs({ args: ["--help"], options, strict: true }).values, words: [] };
  }
  const namesOf = (type: string): string[] =>
    Object.entries(options).flatMap(([name, one]) => (one.type === type ? [name] : []));
  // With `npx --yes`, people agree to an installation, and to nothing else.
  const flags = namesOf("boolean").filter((name) => name !== "yes");
  const names = { flags, texts: namesOf("string") };
  // A line such as "json = false" in .npmrc leaves out what nobody has asked for.
  const off = flags.map((name) => `--${name}=false`);
  const args = withNpmOptions(given, env, names, forms !== undefined).filter(
    (arg) => given.includes(arg) || !off.includes(arg),
  );
  const words = checkedWords(options, verb, args);
  if (forms === undefined) refuseWords(words, verb, options);
  return {
    ...parseArgs({ args, options, strict: true, allowPositionals: true }).values,
    words,
  };
}

function refuseWords([word]: readonly string[], verb: string, options: OptionTable): void {
  const habit = wordHabit(word ?? "", verb);
  if (habit !== undefined) throw new Failure(`${verb} has no ${word}; ${habit}.`);
  if (word !== undefined) {
    throw new Failure(`Unexpected "${word}"; ${wordAdvice(word, verb, options)}.`);
  }
}

/** Checks the options of a command line, and answers with its other words. */
function checkedWords(options: OptionTable, verb: string, args: readonly string[]): string[] {
  checkHyphens(args, Object.keys(options));
  const { tokens } = parseArgs({ args: [...args], options, strict: false, tokens: true });
  const texts = new Map<string, string>();
  return tokens.flatMap((token) => {
    if (token.kind === "positional") return [token.value];
    if (token.kind !== "option") return [];
    const { name, rawName, value } = token;
    const option = options[name];
    if (option === undefined) {
      const advice = optionAdvice(name, Object.keys(options)) ?? `${listing(verb)}.`;
      throw new Failure(`${rawName} isn't an option of ${verb}; ${advice}`);
    }
    if (option.type === "boolean" && value !== undefined) {
      throw new Failure(`${rawName} takes no value; leave out "${value}".`);
    }
    if (option.type === "boolean") return [];
    if (!value) throw new Failure(`${rawName} has no value; write one after it.`);
    const other = texts.get(name);
    if (option.multiple !== true && other !== undefined && other !== value) {
      throw new Failure(`--${name} is both "${other}" and "${value}"; write one of them.`);
    }
    texts.set(name, value);
    return [];
  });
}

/** Refuses `-stack live`, which is `-s tack` and a stray word for a program. */
export function checkHyphens(args: readonly string[], names: readonly string[]): void {
  for (const arg of args) {
    if (arg === "--") return;
    const [, name = ""] = /^-([^-=][^=]+)/.exec(arg) ?? [];
    if (names.includes(name)) throw new Failure(`-${name} lacks a hyphen; write --${name}.`);
  }
}

function wordAdvice(word: string, verb: string, options: OptionTable): string {
  const meant = optionMeantBy(word, Object.keys(options));
  if (meant !== undefined) return `write ${meant}`;
  if ("base" in options) return shell`write --base ${word} to compare with it`;
  return "stack" in options
    ? shell`write --stack ${stackMeantBy(word)} for a stack`
    : listing(verb);
}

function listing(verb: string): string {
  return `${commandName} ${verb} --help lists them`;
}
