import { Failure } from "../util/errors";

/** Options that a command takes, without "--". */
export interface OptionNames {
  readonly flags: readonly string[];
  /** Options with a value. */
  readonly texts: readonly string[];
}

/**
 * A command line with the options that npm took out of it. `npm run up --stack=live` gives the command no arguments, but
 * the variable npm_config_stack.
 */
export function withNpmOptions(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  { flags, texts }: OptionNames,
  takesWords = false,
): string[] {
  const taken = [...flags, ...texts].flatMap((name) => {
    const value = env[`npm_config_${name.replaceAll("-", "_")}`];
    const isGiven = args.some((arg) => arg.split("=")[0] === `--${name}`);
    return value === undefined || isGiven ? [] : [{ name, value }];
  });
  // npm separates the value in `--stack live` from its option.
  const parted = taken.filter(({ name, value }) => value === "true" && texts.includes(name));
  // Among other words, nobody knows which one is the value.
  if (parted.length > (takesWords ? 0 : 1)) {
    const names = parted.map(({ name }) => `--${name}`).join(" and ");
    throw new Failure(`npm swallowed the values of ${names}. Put " -- " before the options.`);
  }
  const stray = parted.length === 0 ? args.length : indexOfStray(args, texts);
  const options = taken.flatMap(({ name, value }) => {
    const isParted = parted.some((one) => one.name === name);
    if (isParted) return [`--${name}`, ...args.slice(stray, stray + 1)];
    if (texts.includes(name)) return value.split("\n\n").map((one) => `--${name}=${one}`);
    return value === "true" ? [`--${name}`] : [`--${name}=false`];
  });
  return [...args.filter((_, index) => index !== stray), ...options];
}

/** Position of the first value that no option stands before; that of the end if there is none. */
function indexOfStray(args: readonly string[], texts: readonly string[]): number {
  const found = args.findIndex(
    (arg, index) => !arg.startsWith("-") && !texts.includes((args[index - 1] ?? "").slice(2)),
  );
  return found < 0 ? args.length : found;
}
