import { flag, option } from "../../lib/args/commandSpec";
import { type ActiveVerb, actionList } from "../../lib/args/subcommands";
import { jsonOption, stackOption } from "../../lib/pulumi/stackOptions";

const actions = {
  drain: {
    form: "HOSTS",
    does: "Migrate all VMs off the hosts, after listing any VMs that can't be migrated.",
    example: "drain kvm1 kvm2",
    also: ["cordon", "disable", "empty", "evacuate", "flush", "maintenance"],
  },
  patch: {
    form: "HOSTS | --all",
    does:
      "Patch one host at a time: drain it, update its packages, reboot if needed, start a test VM,\n" +
      "and return the host to service.",
    example: "patch --all",
    own: ["all"],
    also: ["reboot", "restart", "update", "upgrade"],
  },
  resume: {
    form: "HOSTS",
    does: "End maintenance, or return a failed host to service.",
    example: "resume kvm1",
    also: ["activate", "enable", "uncordon", "undrain"],
  },
  forecast: {
    form: "",
    does: "Show which VMs would fail over if a host failed.",
    example: "forecast --without kvm1,kvm2",
    own: ["without"],
    also: ["simulate", "check", "plan"],
  },
  dead: {
    form: "HOST",
    does: "Confirm that a host is powered off, so that its VMs fail over.",
    example: "dead kvm1",
    also: ["fence", "kill", "lost", "off"],
  },
} as const;

/** Hints for subcommands that users may expect here, but that are covered elsewhere. */
const elsewhere: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ["add", "create", "delete", "enrol", "enroll", "remove"].map((name) => [
      name,
      "edit `hypervisors` in the stack configuration file, then run up",
    ]),
  ),
  ...Object.fromEntries(
    ["get", "list", "ls", "show", "status"].map((name) => [name, "run status to list the hosts"]),
  ),
};

/** Specification of the `hypervisors` command. */
export const declaration = {
  verb: "hypervisors",
  does: "Drain, patch and resume KVM hosts.",
  example: "drain kvm1 kvm2",
  forms: actionList(actions),
  actions,
  elsewhere,
  options: {
    all: flag("select all hosts of the stack"),
    without: option("HOSTS", "exclude these hosts from the forecast, such as kvm1,kvm2"),
    stack: stackOption,
    json: jsonOption,
  },
  notes: `If a command is interrupted, run it again to resume.
Exit codes: 0 success, 1 incomplete or the cluster is unreachable, 2 invalid options.`,
} as const satisfies ActiveVerb<keyof typeof actions>;
