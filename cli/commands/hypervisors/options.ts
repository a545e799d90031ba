import { checkOwn, chosenAction } from "../../lib/args/subcommands";
import type { readLine } from "../../lib/pulumi/stackOptions";
import { Failure } from "../../lib/util/errors";
import { declaration } from "./actions";

/** A maintenance of hosts. */
export interface Maintenance {
  readonly action: keyof typeof declaration.actions;
  /** Names of hosts; none are all. */
  readonly hosts: readonly string[];
  /** Names of hosts that a forecast takes for removed. Default: none. */
  readonly without?: readonly string[];
}

type Line = Pick<
  ReturnType<typeof readLine<typeof declaration.options>>,
  "words" | "all" | "without"
>;

/** What a command line asks for. */
export function maintenanceIn(line: Line): Maintenance {
  const { words, all } = line;
  const action = chosenAction(declaration, words);
  checkOwn(declaration, action, line);
  const hosts = words.slice(1).flatMap(hostsIn);
  const without = hostsIn(line.without ?? "");
  if (all && hosts.length > 0) throw new Failure("Name the hosts, or write --all for all of them.");
  if (!all && hosts.length === 0 && action !== "forecast") {
    const advice = action === "patch" ? ", or --all" : "";
    throw new Failure(
      action === "dead" ? "Name the host that is off." : `Name the hosts to ${action}${advice}.`,
    );
  }
  const wrong = [...hosts, ...without].find((host) => !/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(host));
  if (wrong !== undefined) throw new Failure(`"${wrong}" can't be the name of a host.`);
  return { action, hosts, ...(without.length > 0 && { without }) };
}

/** Names with commas between them. */
function hostsIn(names: string): string[] {
  return names.split(",").filter((name) => name !== "");
}
