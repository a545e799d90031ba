import { setTimeout } from "node:timers/promises";
import { shell } from "../../../components/util";
import { usageOf } from "../../lib/args/help";
import { commandName } from "../../lib/args/parse";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import { jsonOption, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { inOneLine } from "../../lib/terminal/output";
import { sizeText } from "../../lib/util/text";
import { backUp, type BackupMade } from "./runBackup";

const declaration = {
  verb: "backup",
  does: "Makes a backup of each front-end of the stack now, as its CronJob does, and waits for it.",
  example: "--stack live",
  options: { stack: stackOption, json: jsonOption },
  notes: `To restore a front-end, write \`restore\` into the stack's file; docs/backup/front-end.md has an example. For a virtual machine, run
${commandName} vm-backup restore.

Exit code: 0 all backups succeeded, 1 one failed or the cluster doesn't answer, 2 wrong options.`,
} as const;

/** Runs the verb `backup`. It calls `pause` before it asks again whether a Job has ended. */
export async function backup(
  args: readonly string[],
  tools: Tools,
  pause: () => Promise<void> = () => setTimeout(1000),
): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const { stack, cluster } = await openStack(options, tools);
  tools.say(`Stack "${options.stack}": makes backups in ${cluster.name}.`);
  const made = await backUp(cluster.api, stack, pause, tools.say);
  const code = made.every(({ reason }) => reason === undefined) ? 0 : 1;
  if (options.json) return { text: `${JSON.stringify(made, null, 2)}\n`, code };
  return { text: backupLines(made), code };
}

/** One line for each front-end. */
export function backupLines(made: readonly BackupMade[]): string {
  return made.map((one) => `${inOneLine(lineOf(one))}\n`).join("");
}

function lineOf({ name, namespace, job, backup, reason, cancelled }: BackupMade): string {
  if (cancelled === true) return `${name}: the backup failed: ${reason ?? ""}`;
  if (reason !== undefined) {
    const log = shell`kubectl -n ${namespace} logs job/${job}`;
    return `${name}: the backup failed: ${reason} See ${log}.`;
  }
  const { snapshot, time = "now", size, added } = backup;
  if (snapshot === undefined) return `${name}: the Job ${job} made a backup.`;
  const total = size === undefined ? "" : `, ${sizeText(size)} in total`;
  const growth = added === undefined ? "" : `, ${sizeText(added)} new`;
  return `${name}: backup ${snapshot} of ${time}${total}${growth}`;
}
