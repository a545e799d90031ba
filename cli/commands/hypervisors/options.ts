import { flag, option } from "../../lib/args/spec";
import {
  checkSubcommandOptions,
  type CommandGroupSpec,
  formatSubcommandNames,
  selectSubcommand,
} from "../../lib/args/subcommands";
import { jsonOption, type parseStackArguments, stackOption } from "../../lib/pulumi/options";
import { UsageError } from "../../lib/util/errors";

const subcommands = {
  drain: {
    usage: "HOSTS",
    description: "Migrate all VMs off the hosts, after listing any VMs that can't be migrated.",
    example: "drain kvm1 kvm2",
    synonyms: ["cordon", "disable", "empty", "evacuate", "flush", "maintenance"],
  },
  patch: {
    usage: "HOSTS | --all",
    description:
      "Patch one host at a time: drain it, update its packages, reboot if needed, start a test VM,\n" +
      "and return the host to service.",
    example: "patch --all",
    exclusiveOptions: ["all"],
    synonyms: ["reboot", "restart", "update", "upgrade"],
  },
  resume: {
    usage: "HOSTS",
    description: "End maintenance, or return a failed host to service.",
    example: "resume kvm1",
    synonyms: ["activate", "enable", "uncordon", "undrain"],
  },
  forecast: {
    usage: "",
    description: "Show which VMs would fail over if a host failed.",
    example: "forecast --without kvm1,kvm2",
    exclusiveOptions: ["without"],
    synonyms: ["simulate", "check", "plan"],
  },
  dead: {
    usage: "HOST",
    description: "Confirm that a host is powered off, so that its VMs fail over.",
    example: "dead kvm1",
    synonyms: ["fence", "kill", "lost", "off"],
  },
} as const;

const editHint = "edit the input `hypervisors`, then run up";

export const hypervisorsSpec = {
  name: "hypervisors",
  description: "Drain, patch and resume KVM hosts.",
  example: "drain kvm1 kvm2",
  argumentsHelp: formatSubcommandNames(subcommands),
  subcommands,
  hints: {
    [editHint]: ["add", "create", "delete", "enrol", "enroll", "remove"],
    "run status to list the hosts": ["get", "list", "ls", "show", "status"],
  },
  options: {
    all: flag("select all hosts of the stack"),
    without: option("HOSTS", "exclude these hosts from the forecast, such as kvm1,kvm2"),
    stack: stackOption,
    json: jsonOption,
  },
  notes: `If a command is interrupted, run it again to resume.
Exit codes: 0 success, 1 incomplete or the cluster is unreachable, 2 invalid options.`,
} as const satisfies CommandGroupSpec<keyof typeof subcommands>;

export interface HypervisorsRequest {
  readonly action: keyof typeof hypervisorsSpec.subcommands;
  /** Host names. Empty for all hosts. */
  readonly hosts: readonly string[];
  /** Hosts that the VM failover forecast treats as removed from the cloud. Default: none. */
  readonly without?: readonly string[];
}

type Line = Pick<
  ReturnType<typeof parseStackArguments<typeof hypervisorsSpec.options>>,
  "positionals" | "all" | "without"
>;

export function parseHypervisorsRequest(line: Line): HypervisorsRequest {
  const { positionals, all } = line;
  const action = selectSubcommand(hypervisorsSpec, positionals);
  checkSubcommandOptions(hypervisorsSpec, action, line);
  const hosts = positionals.slice(1).flatMap(splitHosts);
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
