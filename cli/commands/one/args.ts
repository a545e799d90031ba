const optionsWithValue = ["--stack", "-s", "--cwd", "--program", "--front-end"];

/** A command of OpenNebula as it is called: people write `vm list` for `onevm list`. */
export function objectCommand([first = "", ...rest]: readonly string[]): readonly string[] {
  const [, object] =
    /^(vm|host|image|vnet|user|group|template|cluster|datastore|vrouter|market)s?$/.exec(first) ??
    [];
  // Some of these are programs of the system, too.
  const isObject = object !== undefined && /^(list|show|top|create|delete)$/.test(rest[0] ?? "");
  return isObject ? [`one${object}`, ...rest] : [first, ...rest];
}

/** The options of `one` itself, and a command of OpenNebula with all that belongs to it. */
export function parted(args: readonly string[]) {
  const start = args.findIndex(
    (arg, index) => !arg.startsWith("-") && !optionsWithValue.includes(args[index - 1] ?? ""),
  );
  const [own, command] =
    start < 0 ? [args, []] : [args.slice(0, start), objectCommand(args.slice(start))];
  return { own: own.filter((arg) => arg !== "--"), command };
}
