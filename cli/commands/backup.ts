import { setTimeout } from "node:timers/promises";
import type { LastBackup } from "../../components/backup";
import { CodedError, shell } from "../../components/util";
import { commandName, formatHelp } from "../lib/args/parser";
import {
  buildJobFromCronJob,
  type JobOutcome,
  parseBackupResult,
  waitForOutcome,
} from "../lib/frontend/jobs";
import { describeNodeOutages, findReplicas } from "../lib/frontend/replicas";
import { toObjectRef, type KubeApi } from "../lib/kubernetes/client";
import { getInstanceName, isFrontEnd } from "../lib/kubernetes/frontEnd";
import { getKind, getName, getNamespace, getReplicas } from "../lib/kubernetes/objects";
import type { Log } from "../lib/kubernetes/streams";
import type { CommandResult, CommandContext } from "../lib/pulumi/commandContext";
import { openStack } from "../lib/pulumi/connection";
import type { DesiredState } from "../lib/pulumi/desiredState";
import { readLiveStack, type ObjectPair } from "../lib/pulumi/liveStack";
import { jsonOption, parseStackOptions, stackOption } from "../lib/pulumi/options";
import { toSingleLine } from "../lib/terminal/output";
import { UsageError } from "../lib/util/errors";
import { formatMebibytes } from "../lib/util/format";
import { formatJson } from "../lib/util/json";

const spec = {
  name: "backup",
  description: "Back up each front-end of the stack now, and wait for the backups to finish.",
  example: "--stack live",
  options: { stack: stackOption, json: jsonOption },
  notes: `To restore a front-end, set the input \`restore\` (see docs/backup/front-end.md). To restore a VM, run
${commandName} vm-backup restore.

Exit codes: 0 all backups succeeded, 1 a backup failed or the cluster is unreachable, 2 invalid options.`,
} as const;

/** Runs the `backup` command. `pause` is the delay between polls of a Job. */
export async function runBackup(
  args: readonly string[],
  context: CommandContext,
  pause: () => Promise<void> = () => setTimeout(1000),
): Promise<CommandResult> {
  const options = await parseStackOptions(spec, args, context);
  if (options === undefined) return { text: formatHelp(spec), code: 0 };
  const { stack, cluster } = await openStack(options, context);
  context.log(`Stack "${options.stack}": creating backups in ${cluster.name}.`);
  const results = await backUpFrontEnds(cluster.api, stack, pause, context.log);
  const code = results.every(({ reason }) => reason === undefined) ? 0 : 1;
  if (options.json) return { text: formatJson(results), code };
  return { text: formatBackupResults(results), code };
}

export function formatBackupResults(results: readonly BackupRun[]): string {
  return results.map((result) => `${toSingleLine(formatResult(result))}\n`).join("");
}

function formatResult({ name, namespace, job, backup, reason, cancelled }: BackupRun): string {
  if (cancelled === true) return `${name}: the backup failed: ${reason ?? ""}`;
  if (reason !== undefined) {
    const log = shell`kubectl -n ${namespace} logs job/${job}`;
    return `${name}: the backup failed: ${reason} See ${log}.`;
  }
  const { snapshot, time = "now", size, added } = backup;
  if (snapshot === undefined) return `${name}: Job ${job} created a backup.`;
  const total = size === undefined ? "" : `, ${formatMebibytes(size)} in total`;
  const growth = added === undefined ? "" : `, ${formatMebibytes(added)} new`;
  return `${name}: backup ${snapshot} from ${time}${total}${growth}`;
}

/** The result of an on-demand backup of one front-end. */
export interface BackupRun {
  /** Name of the front-end. */
  readonly name: string;
  readonly namespace: string;
  /** Name of the backup Job. */
  readonly job: string;
  /** The newest backup, as its Job reported it. */
  readonly backup: LastBackup;
  /** Why the backup failed. Undefined if it succeeded. */
  readonly reason: string | undefined;
  /** True if the Job was deleted because its pod couldn't run. */
  readonly cancelled?: true;
}

/** Backs up each front-end of a stack with a Job from its backup CronJob, and waits for the Jobs. */
export async function backUpFrontEnds(
  api: KubeApi,
  stack: DesiredState,
  pause: () => Promise<void>,
  log: Log = () => undefined,
): Promise<BackupRun[]> {
  const { pairs } = await readLiveStack(api, stack.resources);
  const cronJobs = pairs.filter(
    ({ declared }) =>
      getKind(declared) === "CronJob" &&
      getName(declared) === `${getInstanceName(declared) ?? ""}-backup`,
  );
  if (cronJobs.length === 0) {
    const hint = `Remove backup.enabled, then run ${commandName} up.`;
    throw new UsageError("BackupNotConfigured", `The stack has backups disabled. ${hint}`);
  }
  return Promise.all(cronJobs.map((cronJob) => backUpFrontEnd(api, cronJob, pairs, pause, log)));
}

async function backUpFrontEnd(
  api: KubeApi,
  { declared, live }: ObjectPair,
  pairs: readonly ObjectPair[],
  pause: () => Promise<void>,
  log: Log,
): Promise<BackupRun> {
  const [name, namespace] = [getInstanceName(declared) ?? "", getNamespace(declared) ?? "default"];
  if (live === undefined) {
    throw new CodedError(
      "NotDeployed",
      `CronJob ${name}-backup doesn't exist in namespace ${namespace}. Run ${commandName} up first.`,
    );
  }
  const frontEnd = pairs.find(
    ({ live: object }) => object && isFrontEnd(object) && getInstanceName(object) === name,
  );
  // Fail early if the front-end is scaled to zero, because the Job would wait four minutes for its pod.
  if (getReplicas(frontEnd?.live) === 0) {
    const command = shell`kubectl -n ${namespace} scale statefulset ${name} --replicas=1`;
    throw new CodedError(
      "ScaledToZero",
      `Front-end ${name} is scaled to zero and can't be backed up. Start it with ${command}.`,
    );
  }
  const resultMap = pairs.find(
    (pair) =>
      getKind(pair.declared) === "ConfigMap" && pair.resource.name === `${name}-backup-result`,
  )?.live;
  const readLastBackup = async (): Promise<LastBackup> => {
    const found = resultMap && (await api.find({ ...toObjectRef(resultMap), kind: "ConfigMap" }));
    return parseBackupResult(found) ?? {};
  };
  await checkNodes(api, name, namespace, log);
  const before = await readLastBackup();
  const job = toObjectRef(await api.create(buildJobFromCronJob(live)));
  const outcome = await waitForOutcome(api, job, pause, log);
  const backup = await readLastBackup();
  const reason = getFailureReason(outcome, before, backup);
  const run = { name, namespace, job: job.name, backup, reason };
  return outcome.state === "cancelled" ? { ...run, cancelled: true } : run;
}

/** Warns about replicas on failed nodes. Throws if no leader is left, because the Job would wait for minutes. */
async function checkNodes(api: KubeApi, name: string, namespace: string, log: Log): Promise<void> {
  const replicas = await findReplicas(api, name, namespace);
  const outages = describeNodeOutages(replicas);
  if (outages.length > 0 && !replicas.some(({ isLeader }) => isLeader)) {
    const lines = [`Front-end ${name} can't be backed up.`, ...outages];
    throw new CodedError("FrontEndUnreachable", lines.join("\n"));
  }
  for (const outage of outages) log(`Warning: ${outage}`);
}

/** Returns why the backup failed, or undefined if it succeeded. A deleted Job may still have stored a result. */
function getFailureReason(outcome: JobOutcome, before: LastBackup, backup: LastBackup) {
  if (outcome.state === "done") return undefined;
  if (outcome.state === "cancelled") return outcome.reason;
  if (outcome.state === "failed") return backup.error ?? outcome.reason;
  if (backup.error !== undefined && backup.failed !== before.failed) return backup.error;
  const isNew = backup.snapshot !== undefined && backup.snapshot !== before.snapshot;
  return isNew ? undefined : "the Job was deleted before it finished.";
}
