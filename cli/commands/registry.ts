import type { CommandHandler } from "../lib/pulumi/commandContext";

interface RegisteredCommand {
  /** One line for the command list in `--help`. */
  readonly description: string;
  /** Imports the implementation on demand, which keeps startup fast. */
  readonly load: () => Promise<CommandHandler>;
}

/** All commands, in the order in which a new user needs them. */
export const commandRegistry: Readonly<Record<string, RegisteredCommand>> = {
  demo: {
    description: "Deploy a demo with simulated hypervisors to the current cluster",
    load: async () => (await import("./demo/command.js")).runDemo,
  },
  quickstart: {
    description: "Set up a single-host cloud on this host, and start a first VM",
    load: async () => (await import("./quickstart/command.js")).runQuickstart,
  },
  manifests: {
    description: "Render the manifests as YAML, without a cluster or Pulumi",
    load: async () => (await import("./manifests/command.js")).runManifests,
  },
  doctor: {
    description: "Check the prerequisites for the first `up`",
    load: async () => (await import("./doctor.js")).runDoctor,
  },
  up: {
    description: "Deploy or update the front-end",
    load: async () => (await import("./up/command.js")).up,
  },
  migrate: {
    description: "Take over a front-end that runs from packages or a Helm chart",
    load: async () => (await import("./migrate/command.js")).runMigrate,
  },
  login: {
    description: "Print the Sunstone URL, user name and password",
    load: async () => (await import("./login.js")).runLogin,
  },
  status: {
    description: "Show the status of the front-end, hypervisors and backups",
    load: async () => (await import("./status/command.js")).runStatus,
  },
  logs: {
    description: "Print or follow the log of a service or Job",
    load: async () => (await import("./logs/command.js")).runLogs,
  },
  check: {
    description: "Check that OpenNebula is consistent with its hypervisors, and repair it",
    load: async () => (await import("./consistencyCheck/command.js")).runConsistencyCheck,
  },
  one: {
    description: "Run an OpenNebula command, such as `one onehost list`",
    load: async () => (await import("./one.js")).runOne,
  },
  hypervisors: {
    description: "Drain, patch and resume hypervisors",
    load: async () => (await import("./hypervisors/command.js")).runHypervisors,
  },
  undo: {
    description: "List and restore deleted or changed OpenNebula objects",
    load: async () => (await import("./undo/command.js")).runUndo,
  },
  backup: {
    description: "Back up the front-end now",
    load: async () => (await import("./backup.js")).runBackup,
  },
  "vm-backup": {
    description: "Restore VMs from backups, or export them to plain libvirt",
    load: async () => (await import("./vmBackup/command.js")).runVmBackup,
  },
  drill: {
    description: "Test disaster recovery at a second site, and measure the RPO and RTO",
    load: async () => (await import("./drill/command.js")).runDrillCommand,
  },
  failover: {
    description: "Stop this site and hand its VMs over to a second site, without data loss",
    load: async () => (await import("./failover/command.js")).runFailoverCommand,
  },
  preview: {
    description: "Show what `up` would change",
    load: async () => (await import("./up/command.js")).preview,
  },
  diff: {
    description: "Explain the effects of a change to the program",
    load: async () => (await import("./diff/command.js")).runDiff,
  },
  twin: {
    description: "Test an upgrade on a clone of the front-end with simulated hypervisors",
    load: async () => (await import("./upgradeTwin/command.js")).runTwin,
  },
  refresh: {
    description: "Refresh the Pulumi state from the cluster",
    load: async () => (await import("./up/command.js")).refresh,
  },
  destroy: {
    description: "Delete the front-end; volumes are retained by default",
    load: async () => (await import("./up/command.js")).destroy,
  },
  pulumi: {
    description: "Run a Pulumi command with this project's backend and passphrase",
    load: async () => (await import("./up/passthrough.js")).runPulumiPassthrough,
  },
  bundle: {
    description: "Create a bundle for an air-gapped installation",
    load: async () => (await import("./airGapBundle/command.js")).runBundle,
  },
  "support-bundle": {
    description: "Collect redacted logs and state in one archive for a bug report",
    load: async () => (await import("./supportBundle/command.js")).runSupportBundle,
  },
};

/** Maps our commands to other tools' names for them. Spelling alone would suggest `destroy` for "deploy". */
const equivalents: Readonly<Record<string, readonly string[]>> = {
  up: ["apply", "deploy", "install", "update", "upgrade"],
  preview: ["plan"],
  manifests: ["render", "template"],
  destroy: ["delete", "down", "remove", "uninstall"],
  "hypervisors drain": ["cordon", "drain"],
  "vm-backup restore": ["restore"],
  failover: ["failback", "switchover"],
  "pulumi config": ["config"],
  "pulumi stack": ["stack"],
  "support-bundle": ["diagnostics", "must-gather", "report", "support"],
};

/** Returns the command that the user probably means by an unknown name, unless the name looks like a typo. */
export function suggestCommand(name: string, args: readonly string[]): string | undefined {
  const equivalent = Object.keys(equivalents).find((key) => equivalents[key]?.includes(name));
  // Suggest `demo --delete`, because `destroy` would delete the selected stack's front-end instead of the demo.
  if (args[0] === "demo" && (equivalent === "destroy" || name === "stop")) return "demo --delete";
  return /^one[a-z]{2,}$/.test(name) ? `one ${name}` : equivalent;
}
