import { flag, option } from "../../lib/args/commandSpec";
import { type ActiveVerb, actionList } from "../../lib/args/subcommands";
import { stackOption } from "../../lib/pulumi/stackOptions";

const actions = {
  list: {
    form: "[MACHINE]",
    does: "Lists the newest backup of each virtual machine, or all backups of one.",
    example: "list web",
    also: ["get", "ls", "show", "status"],
  },
  restore: {
    form: "MACHINE [TIME] [--in-place] [--disk NUMBER]",
    does:
      "Makes a copy beside the machine, or brings it back if it is gone. With --in-place, the machine itself gets the disks of\n" +
      "the backup, and its present ones are lost. With --disk, only that disk is restored.",
    example: "restore web 2026-01-31T12:00",
    own: ["in-place", "disk"],
    also: ["recover", "revert", "undelete"],
  },
  file: {
    form: "MACHINE PATH [TIME] > FILE",
    does: "Brings back one file of a machine's disks.",
    example: "file web /etc/fstab > fstab",
    also: ["cat", "download"],
  },
  export: {
    form: "MACHINE [TIME] [--out FOLDER] [--bridge NAME]",
    does: "Writes disks and a definition for libvirt to a folder of this computer, by default one with the machine's name.",
    example: "export web --out web",
    own: ["out", "bridge"],
    also: ["save", "move"],
  },
} as const;

/** What people look for here and find elsewhere. */
const elsewhere: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ["backup", "create", "make", "now", "run", "start"].map((word) => [
      word,
      "kubectl -n one create job --from=cronjob/one-vm-backup machines-now backs up all machines now",
    ]),
  ),
  ...Object.fromEntries(
    ["delete", "prune", "remove"].map((word) => [
      word,
      "`vmBackup.keepLast` says how many stay, and one oneimage delete deletes one",
    ]),
  ),
};

/** The verb `vm-backup`. */
export const declaration = {
  verb: "vm-backup",
  does: "Restores virtual machines from their backups, or exports them to plain libvirt.",
  example: "restore web",
  forms: actionList(actions),
  actions,
  elsewhere,
  options: {
    "in-place": flag("replace the disks of the machine itself"),
    disk: option("NUMBER", "only this disk"),
    out: option("FOLDER", "the folder (default: the machine's name)"),
    bridge: option("NAME", "bridge of the machine's network on the other host"),
    "from-copy": flag("read the second copy of the backups"),
    "as-of": option("TIME", "the same, as the copy was before somebody deleted or changed it"),
    stack: stackOption,
  },
  notes: `MACHINE is a name or number. Without TIME, such as 2026-01-31T12:00 (UTC), it is the newest backup.
Exit code: 0 done, 1 failed, 2 wrong options.`,
} as const satisfies ActiveVerb<keyof typeof actions>;
