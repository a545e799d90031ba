import { flag, option } from "../../lib/args/commandSpec";
import { type ActiveVerb, actionList } from "../../lib/args/subcommands";
import { jsonOption, stackOption } from "../../lib/pulumi/stackOptions";

const actions = {
  drain: {
    form: "HOSTS",
    does: "Moves all virtual machines away, and first names those that can't move.",
    example: "drain kvm1 kvm2",
    also: ["cordon", "disable", "empty", "evacuate", "flush", "maintenance"],
  },
  patch: {
    form: "HOSTS | --all",
    does:
      "Host by host: moves the virtual machines away, updates the system, restarts where that is needed, tries a virtual\n" +
      "machine, and takes the host into service again.",
    example: "patch --all",
    own: ["all"],
    also: ["reboot", "restart", "update", "upgrade"],
  },
  resume: {
    form: "HOSTS",
    does: "Ends a maintenance, or takes a host back that had died.",
    example: "resume kvm1",
    also: ["activate", "enable", "uncordon", "undrain"],
  },
  forecast: {
    form: "",
    does: "Says which virtual machines would start elsewhere if a host died.",
    example: "forecast --without kvm1,kvm2",
    own: ["without"],
    also: ["simulate", "check", "plan"],
  },
  dead: {
    form: "HOST",
    does: "You have seen that this host is off: its virtual machines start elsewhere.",
    example: "dead kvm1",
    also: ["fence", "kill", "lost", "off"],
  },
} as const;

/** What people look for here and find elsewhere. */
const elsewhere: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ["add", "create", "delete", "enrol", "enroll", "remove"].map((word) => [
      word,
      "change the list `hypervisors` in the stack's file, and run up",
    ]),
  ),
  ...Object.fromEntries(
    ["get", "list", "ls", "show", "status"].map((word) => [word, "status shows the hypervisors"]),
  ),
};

/** The verb `hypervisors`. */
export const declaration = {
  verb: "hypervisors",
  does: "Takes hypervisors out of service for a maintenance, and back.",
  example: "drain kvm1 kvm2",
  forms: actionList(actions),
  actions,
  elsewhere,
  options: {
    all: flag("all hypervisors of the stack"),
    without: option("HOSTS", "as if these hosts were removed, such as kvm1,kvm2"),
    stack: stackOption,
    json: jsonOption,
  },
  notes: `A command that was interrupted goes on when it runs again.
Exit code: 0 all is done, 1 a part isn't or the cluster doesn't answer, 2 wrong options.`,
} as const satisfies ActiveVerb<keyof typeof actions>;
