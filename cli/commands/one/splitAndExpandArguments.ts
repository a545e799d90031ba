const optionsWithValue = ["--stack", "-s", "--cwd", "--program", "--front-end"];

/** Expands a shorthand to the OpenNebula command: `vm list` becomes `onevm list`. */
export function expandShorthand([first = "", ...rest]: readonly string[]): readonly string[] {
  const [, object] =
    /^(vm|host|image|vnet|user|group|template|cluster|datastore|vrouter|market)s?$/.exec(first) ??
    [];
  // Expand only before a known action such as `list`, because names such as `host` are also system programs.
  const isObject = object !== undefined && /^(list|show|top|create|delete)$/.test(rest[0] ?? "");
  return isObject ? [`one${object}`, ...rest] : [first, ...rest];
}

/** Splits the arguments into the options of `one` and the command to run in the pod. */
export function splitArguments(args: readonly string[]) {
  const start = args.findIndex(
    (arg, index) => !arg.startsWith("-") && !optionsWithValue.includes(args[index - 1] ?? ""),
  );
  const [options, command] =
    start < 0 ? [args, []] : [args.slice(0, start), expandShorthand(args.slice(start))];
  return { optionArgs: options.filter((arg) => arg !== "--"), command };
}
