import { UsageError } from "../util/errors";

/** The long names of a command's options, without "--". */
export interface OptionNames {
  readonly flags: readonly string[];
  readonly strings: readonly string[];
}

/**
 * Restores the options that npm consumed. `npm run up --stack=live` passes no arguments to the script, and sets the environment
 * variable npm_config_stack instead.
 */
export function restoreNpmOptions(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  { flags, strings }: OptionNames,
  hasPositionals = false,
): string[] {
  const consumed = [...flags, ...strings].flatMap((name) => {
    const value = env[`npm_config_${name.replaceAll("-", "_")}`];
    const isPresent = args.some((arg) => arg.split("=")[0] === `--${name}`);
    return value === undefined || isPresent ? [] : [{ name, value }];
  });
  // For `--stack live`, npm sets the variable to "true" and passes "live" as a positional argument.
  const detached = consumed.filter(({ name, value }) => value === "true" && strings.includes(name));
  // npm has turned an option's value into a positional argument. Reject this if it is unclear which one.
  if (detached.length > (hasPositionals ? 0 : 1)) {
    const names = detached.map(({ name }) => `--${name}`).join(" and ");
    throw new UsageError(
      "OptionConsumedByNpm",
      `npm separated ${names} from the values. Put " -- " before the options.`,
    );
  }
  const valueIndex = detached.length === 0 ? args.length : findPositional(args, strings);
  const options = consumed.flatMap((option) => {
    const { name, value } = option;
    if (detached.includes(option)) return [`--${name}`, ...args.slice(valueIndex, valueIndex + 1)];
    if (strings.includes(name)) return value.split("\n\n").map((item) => `--${name}=${item}`);
    return value === "true" ? [`--${name}`] : [`--${name}=false`];
  });
  return [...args.filter((_, index) => index !== valueIndex), ...options];
}

/** Returns the index of the first positional argument, or `args.length` if there is none. */
function findPositional(args: readonly string[], strings: readonly string[]): number {
  const found = args.findIndex(
    (arg, index) => !arg.startsWith("-") && !strings.includes((args[index - 1] ?? "").slice(2)),
  );
  return found < 0 ? args.length : found;
}
