import { checkOwn, chosenAction } from "../../lib/args/subcommands";
import type { readLine } from "../../lib/pulumi/stackOptions";
import { UsageError } from "../../lib/util/errors";
import { declaration } from "./actions";

/** Parsed arguments of the `hypervisors` command. */
export interface Maintenance {
  readonly action: keyof typeof declaration.subcommands;
  /** Host names. Empty for all hosts. */
  readonly hosts: readonly string[];
  /** Hosts that a forecast treats as removed. Default: none. */
  readonly without?: readonly string[];
}

type Line = Pick<
  ReturnType<typeof readLine<typeof declaration.options>>,
  "words" | "all" | "without"
>;

export function maintenanceIn(line: Line): Maintenance {
  const { words, all } = line;
  const action = chosenAction(declaration, words);
  checkOwn(declaration, action, line);
  const hosts = words.slice(1).flatMap(splitHosts);
  const without = splitHosts(line.without ?? "");
  if (all && hosts.length > 0) {
    throw new UsageError("ConflictingOptions", "Specify hosts or --all, not both.");
  }
  if (!all && hosts.length === 0 && action !== "forecast") {
    const expected = action === "dead" ? "host that is powered off" : `hosts to ${action}`;
    const alternative = action === "patch" ? ", or --all" : "";
    throw new UsageError("MissingHost", `Specify the ${expected}${alternative}.`);
  }
  const invalid = [...hosts, ...without].find((host) => !/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(host));
  if (invalid) throw new UsageError("InvalidHostName", `"${invalid}" isn't a valid host name.`);
  return { action, hosts, ...(without.length > 0 && { without }) };
}

function splitHosts(names: string): string[] {
  return names.split(",").filter((name) => name !== "");
}
