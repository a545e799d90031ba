import {
  type Flag,
  findValue,
  formatFlags,
  isEnabled,
  parseCommandLine,
} from "../../lib/pulumi/cli/flags";

/** Who shows a preview and an update: this command in words, Pulumi in rows beside them, or Pulumi alone. */
export type Display = "words" | "rows" | "pulumi";

/** Who shows what Pulumi does with these options. */
export function displayFor(options: readonly string[], wantsDetails: boolean): Display {
  const { flags } = parseCommandLine(options);
  const has = (...names: string[]): boolean => flags.some(({ name }) => names.includes(name));
  const enables = (...names: string[]): boolean => names.some((name) => isEnabled(flags, name));
  // Scripts read the JSON, and a plan that binds the update needs Pulumi's own preview.
  const isJson = enables("--json") || findValue(flags, "--output") === "json";
  if (isJson || enables("--strict") || has("--attach-debugger")) return "pulumi";
  const shown = flags.map(({ name }) => name).filter((name) => name.startsWith("--show-"));
  const wantsMore =
    has("--verbose", "--output", "--tracing") ||
    enables("--diff", "--debug", "--urns", "--neo", "--logtostderr", "--logflow", ...shown);
  return wantsDetails || wantsMore ? "rows" : "words";
}

const confirmationFlags = ["--yes", "--skip-preview"];

// Options of `up` that `preview` doesn't have, or that would make it fail or write a file of the update.
const updateOnlyFlags = [
  ...confirmationFlags,
  "--preview-only",
  "--continue-on-error",
  "--expect-no-changes",
  "--plan",
  "--secrets-provider",
  "--event-log",
];

function omitFlags(options: readonly string[], names: readonly string[]): Flag[] {
  return parseCommandLine(options).flags.filter(({ name }) => !names.includes(name));
}

/** The options of an `up` for the preview before it. */
export function optionsForPreview(options: readonly string[]): string[] {
  return formatFlags(omitFlags(options, updateOnlyFlags));
}

/** The options of an `up` for the update itself, once the user has confirmed it. */
export function optionsForUpdate(options: readonly string[]): string[] {
  return [...formatFlags(omitFlags(options, confirmationFlags)), ...confirmationFlags];
}

/** True if a script reads what the engine did. */
export function hasEventLog(options: readonly string[]): boolean {
  return findValue(parseCommandLine(options).flags, "--event-log") !== undefined;
}
