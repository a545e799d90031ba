import { shell } from "../../../components/util";
import type { AdoptionOptions } from "../../lib/adopt/adoption";
import { findArgumentHint, foreignOptions, toStackName } from "../../lib/args/hints";
import { checkHyphens, commandName } from "../../lib/args/parser";
import { type CommandSpec, flag, stackOption } from "../../lib/args/spec";
import {
  type CommandLine,
  findValue,
  type Flag,
  formatFlags,
  isEnabled,
  parseCommandLine,
  readFlagVariables,
} from "../../lib/pulumi/cli/flags";
import { UsageError } from "../../lib/util/errors";

const descriptions = {
  up: "Preview the stack's changes, ask for confirmation, and deploy them.",
  preview: "Show what `up` would change.",
  refresh: "Refresh the Pulumi state from the cluster.",
  destroy: "List the stack's resources, ask for confirmation, and delete them.",
};

type StackOperation = keyof typeof descriptions;

/** Boolean flags that aren't forwarded to Pulumi. */
const localFlags = {
  details: flag("also show Pulumi's own output"),
  "local-state": flag("create a local backend in .pulumi without prompting"),
  "new-cloud": flag("start with an empty database if the stack's database is gone"),
  "new-passphrase": flag("replace a lost passphrase: create a new state and adopt the resources"),
};
const localFlagNames = Object.keys(localFlags).map((name) => `--${name}`);

/** Returns the declaration of `up`, `preview`, `refresh` or `destroy`. */
export function getOperationSpec(command: StackOperation): CommandSpec {
  const { "new-passphrase": _, ...previewFlags } = localFlags;
  const flags = { up: localFlags, preview: previewFlags, refresh: undefined, destroy: undefined };
  return {
    name: command,
    description: `${descriptions[command]} The target stack and cluster are printed first.`,
    example: "--stack live",
    options: {
      stack: stackOption,
      ...(flags[command] ?? { "local-state": localFlags["local-state"] }),
    },
    notes: `Other options are forwarded to Pulumi, such as --yes (don't prompt) and --diff (show each change).
To list them, run \`${commandName} ${shell`pulumi ${command} --help`}\`.`,
  };
}

// Flags that Pulumi also reads from PULUMI_OPTION_* variables. They affect our prompts and what `destroy` deletes.
const variableFlags: Readonly<Record<StackOperation, readonly string[]>> = {
  up: ["--yes", "--skip-preview"],
  preview: [],
  refresh: ["--preview-only", "--run-program"],
  destroy: ["--preview-only", "--run-program", "--target", "--exclude", "--exclude-protected"],
};

// With a single hyphen, Pulumi would read these as a group of short flags.
const longOptions = [
  ...Object.keys(localFlags),
  "continue-on-error",
  "diff",
  "exclude",
  "expect-no-changes",
  "parallel",
  "preview-only",
  "refresh",
  "replace",
  "run-program",
  "skip-preview",
  "stack",
  "target",
  "target-dependents",
  "yes",
];

// Options that we reject, with hints. Pulumi doesn't know them, or they could select an unexpected cluster.
const unsupportedOptions: typeof foreignOptions = [
  [/^--config/, "Set the value in the stack configuration file."],
  [/^--cwd$/, "Run the command in the project directory."],
  [/^--override-env/, "Import the environment in the stack configuration file."],
  [/^--remote/, "For a remote deployment, run pulumi directly."],
  [/^--(dry-?run|plan-only)/, "Run `preview` to see what `up` would change."],
  ...foreignOptions,
];

/** The parsed command line of `up`, `preview`, `refresh` or `destroy`. */
export interface UpOptions extends AdoptionOptions {
  readonly command: StackOperation;
  /** Name of the stack, or undefined for the currently selected stack. */
  readonly stack: string | undefined;
  readonly localState: boolean;
  readonly newPassphrase: boolean;
  /** Flags to forward to Pulumi, in the canonical form of `formatFlags`. */
  readonly options: readonly string[];
  readonly display: DisplayMode;
  /** Update without showing a plan or prompting. */
  readonly skipsPreview: boolean;
}

/** Returns true for `up` and `preview`, which compare the program with the cluster. */
export function isUpOrPreview({ command }: Pick<UpOptions, "command">): boolean {
  return command === "up" || command === "preview";
}

/**
 * Parses the arguments. Most flags are forwarded, and must mean the same here as to Pulumi, so this uses Pulumi's flag
 * syntax: commander has no `--yes=false` or `-y=false`.
 */
export function parseUpOptions(
  command: StackOperation,
  argv: readonly string[],
  env: NodeJS.ProcessEnv = {},
): UpOptions {
  // Remove "--", which npx forwards. After it, Pulumi would interpret `--yes` as a template URL.
  const args = argv.filter((arg) => arg !== "--");
  checkHyphens(args, longOptions);
  const commandLine = parseCommandLine(args, localFlagNames);
  const flags = [
    ...commandLine.flags,
    ...readFlagVariables(variableFlags[command], commandLine.flags, env),
  ];
  if (flags.some(({ name, value = "" }) => name === "--stack" && /^(-|$)/.test(value))) {
    throw new UsageError("OptionMissingArgument", "--stack requires a stack name.");
  }
  const newPassphrase = isEnabled(flags, "--new-passphrase");
  if (newPassphrase && command !== "up") {
    throw new UsageError(
      "UnsupportedOption",
      `--new-passphrase changes the state. Run \`${commandName} up --new-passphrase\`.`,
    );
  }
  checkSupported(commandLine, command);
  const options = formatFlags(
    flags.filter(({ name }) => name !== "--stack" && !localFlagNames.includes(name)),
  );
  const stack = toStackName(findValue(flags, "--stack"));
  const skipsConfirmations = /^(1|t|true)$/i.test(env["PULUMI_SKIP_CONFIRMATIONS"] ?? "");
  return {
    command,
    stack,
    options,
    newPassphrase,
    localState: isEnabled(flags, "--local-state"),
    isNewCloud: isEnabled(flags, "--new-cloud"),
    isPreview: command === "preview" || isEnabled(flags, "--preview-only"),
    isApproved: skipsConfirmations || isEnabled(flags, "--yes"),
    skipsPreview: isEnabled(flags, "--skip-preview"),
    display: getDisplayMode(options, isEnabled(flags, "--details")),
  };
}

/** Rejects unsupported options, and positional arguments, which Pulumi would interpret as a template URL. */
function checkSupported({ flags, positionals: [arg] }: CommandLine, command: string): void {
  for (const [pattern, hint] of unsupportedOptions) {
    const { name } = flags.find((candidate) => pattern.test(candidate.name)) ?? {};
    if (name === undefined) continue;
    throw new UsageError("UnsupportedOption", `Unsupported option '${name}'. ${hint}`);
  }
  if (arg === undefined) return;
  const hint = findArgumentHint(arg, command, { stack: stackOption }) ?? "";
  throw new UsageError("ExcessArguments", `Unexpected argument '${arg}'. ${hint}`);
}

/**
 * How previews and updates are shown: as our summary, as the summary plus Pulumi's output, or as Pulumi's output only.
 */
export type DisplayMode = "summary" | "details" | "native";

/** Selects the display mode from the flags that are forwarded to Pulumi. */
export function getDisplayMode(pulumiArgs: readonly string[], wantsDetails: boolean): DisplayMode {
  const { flags } = parseCommandLine(pulumiArgs);
  const has = (...names: string[]): boolean => flags.some(({ name }) => names.includes(name));
  const enables = (...names: string[]): boolean => names.some((name) => isEnabled(flags, name));
  // Show only Pulumi's output for JSON, which scripts parse, and for --strict, which needs Pulumi's own preview.
  const isJson = enables("--json") || findValue(flags, "--output") === "json";
  if (isJson || enables("--strict") || has("--attach-debugger")) return "native";
  const showFlags = flags.map(({ name }) => name).filter((name) => name.startsWith("--show-"));
  const wantsMore =
    has("--verbose", "--output", "--tracing") ||
    enables("--diff", "--debug", "--urns", "--neo", "--logtostderr", "--logflow", ...showFlags);
  return wantsDetails || wantsMore ? "details" : "summary";
}

const confirmationFlags = ["--yes", "--skip-preview"];

// Flags of `up` that `preview` lacks, or that would make the preview fail or overwrite a file of the update.
const updateOnlyFlags = [
  ...confirmationFlags,
  "--preview-only",
  "--continue-on-error",
  "--expect-no-changes",
  "--plan",
  "--secrets-provider",
  "--event-log",
];

function omitFlags(pulumiArgs: readonly string[], names: readonly string[]): Flag[] {
  return parseCommandLine(pulumiArgs).flags.filter(({ name }) => !names.includes(name));
}

/** Converts the flags of `up` to flags for the preview that precedes it. */
export function getPreviewArgs(pulumiArgs: readonly string[]): string[] {
  return formatFlags(omitFlags(pulumiArgs, updateOnlyFlags));
}

/** Converts the flags of `up` to flags for the update, once the user has confirmed it. */
export function getUpdateArgs(pulumiArgs: readonly string[]): string[] {
  return [...formatFlags(omitFlags(pulumiArgs, confirmationFlags)), ...confirmationFlags];
}

/** Returns true if the user asked for the engine's event log. */
export function hasEventLog(pulumiArgs: readonly string[]): boolean {
  return findValue(parseCommandLine(pulumiArgs).flags, "--event-log") !== undefined;
}
