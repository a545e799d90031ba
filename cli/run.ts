import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageName, packageRoot } from "../components/util";
import { meantBy, formerNames, type Verb, verbs } from "./commands/registry";
import { asksForHelp, commandName } from "./lib/args/parse";
import { pulumi } from "./lib/pulumi/cli/runner";
import { type Answer, failureAnswer, type Tools } from "./lib/pulumi/commandContext";
import { endWithOutput, print, warn } from "./lib/terminal/output";
import { Failure } from "./lib/util/errors";
import { nearest } from "./lib/util/text";

/** Runs a command line, prints the answer, and ends the process. */
export function run(args: readonly string[]): void {
  const tools: Tools = {
    place: { folder: process.cwd(), env: process.env },
    pulumi,
    // Most of a start is loading the SDK, which few commands need.
    rehearse: async (options) =>
      (await import("./lib/pulumi/desiredState.js")).rehearsedStack(options),
    say: (text) => {
      warn(`${text}\n`);
    },
  };
  endWithOutput();
  // Clients keep sockets open, so the process is ended as soon as the text is written.
  const finish = (write: typeof print, { text, code }: Answer): void => {
    write(text, (error) => {
      if (!error) process.exit(code);
    });
  };
  answerTo(args, tools).then(
    (answer) => {
      finish(print, answer);
    },
    (error: unknown) => {
      finish(warn, failureAnswer(error));
    },
  );
}

/** The answer to a command line that names a verb. */
export async function answerTo(args: readonly string[], tools: Tools): Promise<Answer> {
  const [first, ...rest] = verbFirst(args);
  if (first === undefined) return { text: overview(), code: 0 };
  if (/^(--?version|-v|version)$/i.test(first)) {
    return { text: `${packageName} ${ownVersion()}\n`, code: 0 };
  }
  if (isHelp(first)) return answerTo(rest.length === 0 ? [] : [...rest, "--help"], tools);
  const command = await verbCalled(first, rest).load();
  const [only = "", ...more] = rest;
  // Pulumi's own command has a verb for it.
  const explains = more.length === 0 && isHelp(only) && first !== "pulumi";
  return command(explains ? ["--help"] : rest, tools);
}

function ownVersion(): string {
  const description = readFileSync(join(packageRoot(), "package.json"), "utf8");
  return (JSON.parse(description) as { version: string }).version;
}

function isHelp(word: string): boolean {
  return asksForHelp([word]) || /^(help|-help|-?[/]?[?])$/.test(word);
}

/** A command line with the verb before the options, as in `kubectl --namespace one get pods`. */
function verbFirst(args: readonly string[]): readonly string[] {
  const at = args.findIndex(
    (arg, index) =>
      verbNamed(arg) !== undefined && !/^(--stack|-s|--cwd)$/.test(args[index - 1] ?? ""),
  );
  const [before, verb] = [args.slice(0, at), args.slice(at, at + 1)];
  const isBehind = at > 0 && before[0]?.startsWith("-") === true && !isHelp(before[0]);
  return isBehind ? [...verb, ...before, ...args.slice(at + 1)] : args;
}

function verbNamed(name: string): Verb | undefined {
  const own = formerNames[name] ?? name;
  return Object.hasOwn(verbs, own) ? verbs[own] : undefined;
}

function verbCalled(name: string, rest: readonly string[]): Verb {
  const verb = verbNamed(name);
  if (verb !== undefined) return verb;
  if (name.startsWith("-")) {
    throw new Failure(
      `The command is missing; write one before ${name}: ${commandName} --help lists them.`,
    );
  }
  const near =
    meantBy(name, rest) ??
    nearest(name, [...Object.keys(verbs), ...Object.keys(formerNames)]) ??
    rest.find((word) => verbNamed(word) !== undefined);
  throw new Failure(
    near === undefined
      ? `"${name}" isn't a command; ${commandName} --help lists all.`
      : `"${name}" isn't a command; did you mean ${near}?`,
  );
}

function overview(): string {
  const width = Math.max(...Object.keys(verbs).map((name) => name.length)) + 2;
  const lines = Object.entries(verbs).map(([name, { does }]) => `  ${name.padEnd(width)}${does}\n`);
  return [
    "Runs OpenNebula's front-end on Kubernetes.\n\n",
    ...lines,
    `\nExample: ${commandName} status --stack live\n`,
    "--help after a command lists its options. Without --stack, commands use the selected stack.\n",
  ].join("");
}
