import { packageName } from "../components/util";
import { suggestCommand, commandRegistry } from "./commands/registry";
import { commandName, resolveSubcommand } from "./lib/args/parser";
import { pulumi } from "./lib/pulumi/cli/runner";
import {
  type CommandResult,
  toErrorResult,
  type CommandContext,
} from "./lib/pulumi/commandContext";
import { exitOnOutputError, print, warn } from "./lib/terminal/output";
import { UsageError } from "./lib/util/errors";
import { readPackageVersion } from "./lib/util/packageVersion";
import { buildProgram, formatProgramHelp } from "./rootCommand";

/** Runs a command line, prints the result, and exits. */
export function run(args: readonly string[]): void {
  const context: CommandContext = {
    execOptions: { cwd: process.cwd(), env: process.env },
    pulumi,
    // Import the evaluator lazily, because it loads the Pulumi SDK, which is slow and which few commands need.
    evaluate: async (options, values) =>
      (await import("./lib/pulumi/desiredState.js")).evaluateDesiredState(options, values),
    log: (text) => {
      warn(`${text}\n`);
    },
  };
  exitOnOutputError();
  // Open client sockets would keep the process alive, so exit once the output is flushed.
  const finish = (write: typeof print, { text, code }: CommandResult): void => {
    write(text, (error) => {
      if (!error) process.exit(code);
    });
  };
  dispatch(args, context).then(
    (result) => {
      finish(print, result);
    },
    (error: unknown) => {
      finish(warn, toErrorResult(error));
    },
  );
}

/** Loads the command that `argv` names, and runs it with the remaining arguments. */
export async function dispatch(
  argv: readonly string[],
  context: CommandContext,
): Promise<CommandResult> {
  const [first, ...args] = moveCommandToFront(argv);
  if (first === undefined) return { text: formatProgramHelp(), code: 0 };
  if (/^(--?version|-v|version)$/i.test(first)) {
    return { text: `${packageName} ${readPackageVersion()}\n`, code: 0 };
  }
  if (isHelp(first)) return dispatch(args.every(isHelp) ? [] : [...args, "--help"], context);
  if (first.startsWith("-")) {
    throw new UsageError(
      "MissingCommand",
      `Missing command before '${first}'. Run \`${commandName} --help\` for usage.`,
    );
  }
  const suggestion = suggestCommand(first, args);
  const name = resolveSubcommand(
    buildProgram(),
    first,
    suggestion && `Did you mean ${suggestion}?`,
  );
  const handler = await commandRegistry[name]?.load();
  if (handler === undefined) throw new Error(`The command ${name} is not registered.`);
  // `pulumi help` is forwarded to Pulumi.
  const wantsHelp = args.length === 1 && args.every(isHelp) && name !== "pulumi";
  return handler(wantsHelp ? ["--help"] : args, context);
}

function isHelp(arg: string): boolean {
  return /^(-{0,2}help|-h|-?[/]?[?])$/.test(arg);
}

/** Allows options before the command name, as kubectl does: `--stack live status` becomes `status --stack live`. */
function moveCommandToFront(args: readonly string[]): readonly string[] {
  const [first = ""] = args;
  if (!first.startsWith("-") || isHelp(first)) return args;
  const names = Object.keys(commandRegistry);
  const position = args.findIndex(
    (arg, index) => names.includes(arg) && !/^(--stack|-s|--cwd)$/.test(args[index - 1] ?? ""),
  );
  const name = args[position];
  return name === undefined ? args : [name, ...args.filter((_, index) => index !== position)];
}
