import type { Command } from "../lib/pulumi/commandContext";
import { objectCommand } from "./one/args";

/** A verb of the command. Its code is loaded only when it is used. */
export interface Verb {
  /** Description in one line. */
  readonly does: string;
  readonly load: () => Promise<Command>;
}

/** The verbs, in the order in which people need them. */
export const verbs: Readonly<Record<string, Verb>> = {
  demo: {
    does: "shows OpenNebula with simulated hypervisors, in the cluster that is there",
    load: async () => (await import("./demo/command.js")).demo,
  },
  quickstart: {
    does: "makes a small cloud of this machine, with a virtual machine in it",
    load: async () => (await import("./quickstart/command.js")).quickstart,
  },
  manifests: {
    does: "shows what would be deployed, and writes it as YAML; needs neither a cluster nor Pulumi",
    load: async () => (await import("./manifests/command.js")).manifests,
  },
  doctor: {
    does: "says what is missing before the first `up`",
    load: async () => (await import("./doctor/command.js")).doctor,
  },
  up: {
    does: "deploys the front-end, or what has changed",
    load: async () => (await import("./up/command.js")).up,
  },
  login: {
    does: "shows Sunstone's address, the user and the password",
    load: async () => (await import("./login/command.js")).login,
  },
  status: {
    does: "shows the front-end, its hypervisors and its backups",
    load: async () => (await import("./status/command.js")).status,
  },
  check: {
    does: "compares OpenNebula with its hypervisors, and repairs what differs",
    load: async () => (await import("./check/command.js")).check,
  },
  one: {
    does: "runs one of OpenNebula's commands, such as one onehost list",
    load: async () => (await import("./one/command.js")).one,
  },
  hypervisors: {
    does: "drains, patches and resumes hypervisors",
    load: async () => (await import("./hypervisors/command.js")).hypervisors,
  },
  undo: {
    does: "shows what was deleted or changed in OpenNebula, and brings it back",
    load: async () => (await import("./undo/command.js")).undo,
  },
  backup: {
    does: "makes a backup now",
    load: async () => (await import("./backup/command.js")).backup,
  },
  "vm-backup": {
    does: "restores virtual machines, or exports them to plain libvirt",
    load: async () => (await import("./vmBackup/command.js")).vmBackup,
  },
  preview: {
    does: "shows what `up` would change",
    load: async () => (await import("./up/command.js")).preview,
  },
  diff: {
    does: "says in sentences what a change to the program does",
    load: async () => (await import("./diff/command.js")).diff,
  },
  twin: {
    does: "tries an upgrade on a copy of your cloud, whose hypervisors are simulated",
    load: async () => (await import("./twin/command.js")).twin,
  },
  refresh: {
    does: "reads the cluster into Pulumi's state",
    load: async () => (await import("./up/command.js")).refresh,
  },
  destroy: {
    does: "deletes the front-end; volumes stay unless you said otherwise",
    load: async () => (await import("./up/command.js")).destroy,
  },
  pulumi: {
    does: "runs Pulumi's own commands with the right state and passphrase",
    load: async () => (await import("./up/pulumiPassthrough.js")).pulumiItself,
  },
  bundle: {
    does: "writes all that an installation without internet needs",
    load: async () => (await import("./bundle/command.js")).bundle,
  },
};

/** Former names of verbs. */
export const formerNames: Readonly<Record<string, string>> = {
  rehearse: "manifests",
  start: "manifests",
};

/** Words that people try first, with what they look for: a verb, or a whole command. */
const lookedFor: Readonly<Record<string, readonly string[]>> = {
  demo: ["example", "simulate"],
  manifests: ["manifest", "render", "template"],
  check: ["audit", "compare", "fsck", "repair", "resync"],
  doctor: ["diagnose", "lint", "validate", "verify"],
  up: ["apply", "create", "deploy", "install", "setup", "update", "upgrade"],
  preview: ["dry-run", "plan"],
  login: ["console", "dashboard", "open", "password", "sunstone", "ui", "url", "web"],
  status: ["describe", "get", "health", "info", "list", "ls", "ps", "show", "watch"],
  one: ["cli", "exec", "oneadmin", "run", "shell", "ssh"],
  hypervisors: ["forecast", "host", "hosts", "node", "nodes"],
  "hypervisors drain": ["cordon", "drain"],
  "hypervisors patch": ["patch"],
  "hypervisors resume": ["resume", "uncordon"],
  "vm-backup": ["vm", "vms"],
  "vm-backup export": ["export"],
  "vm-backup restore": ["restore"],
  twin: ["rehearsal", "test", "try"],
  undo: ["revert", "rollback", "undelete"],
  destroy: ["delete", "down", "remove", "uninstall"],
  "pulumi config": ["config", "set"],
  "pulumi stack": ["env", "output", "outputs", "stack", "stacks"],
  "pulumi stack init": ["init", "new"],
  "pulumi stack history": ["history"],
  "kubectl -n one logs one-0 -c oned": ["log", "logs"],
};

/** What somebody means who types a word that is no verb; undefined if nobody knows. */
export function meantBy(word: string, rest: readonly string[] = []): string | undefined {
  const known = Object.keys(lookedFor).find((one) => lookedFor[one]?.includes(word));
  // Else somebody would delete the wrong front-end.
  if (rest[0] === "demo" && (known === "destroy" || word === "stop")) return "demo --delete";
  const [object] = known === "status" ? objectCommand([...rest.slice(0, 1), "list"]) : [];
  if (object?.startsWith("one") === true) return `one ${object} list`;
  if (/^one[a-z]+$/.test(word) && word !== "oneadmin") return `one ${word}`;
  return known;
}
