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
  name: "backup",
  description: "Back up each front-end of the stack now, and wait for the backups to finish.",
  example: "--stack live",
  options: { stack: stackOption, json: jsonOption },
  notes: `To restore a front-end, set \`restore\` in the stack configuration file (see docs/backup/front-end.md). To restore a VM, run
${commandName} vm-backup restore.

Exit codes: 0 all backups succeeded, 1 a backup failed or the cluster is unreachable, 2 invalid options.`,
} as const;

/** Runs the `backup` command. `pause` is the delay between polls of a Job. */
export async function backup(
  args: readonly string[],
  tools: Tools,
  pause: () => Promise<void> = () => setTimeout(1000),
): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const { stack, cluster } = await openStack(options, tools);
  tools.say(`Stack "${options.stack}": creating backups in ${cluster.name}.`);
  const results = await backUp(cluster.api, stack, pause, tools.say);
  const code = results.every(({ reason }) => reason === undefined) ? 0 : 1;
  if (options.json) return { text: `${JSON.stringify(results, null, 2)}\n`, code };
  return { text: backupLines(results), code };
}

/** Formats one line per front-end. */
export function backupLines(results: readonly BackupMade[]): string {
  return results.map((result) => `${inOneLine(formatResult(result))}\n`).join("");
}

function formatResult({ name, namespace, job, backup, reason, cancelled }: BackupMade): string {
  if (cancelled === true) return `${name}: the backup failed: ${reason ?? ""}`;
  if (reason !== undefined) {
    const log = shell`kubectl -n ${namespace} logs job/${job}`;
    return `${name}: the backup failed: ${reason} See ${log}.`;
  }
  const { snapshot, time = "now", size, added } = backup;
  if (snapshot === undefined) return `${name}: Job ${job} created a backup.`;
  const total = size === undefined ? "" : `, ${sizeText(size)} in total`;
  const growth = added === undefined ? "" : `, ${sizeText(added)} new`;
  return `${name}: backup ${snapshot} from ${time}${total}${growth}`;
}
