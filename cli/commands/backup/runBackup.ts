import type { LastBackup } from "../../../components/backup";
import { describeOutage } from "../../../components/replicas";
import { shell } from "../../../components/util";
import { backupStatus, jobStatus } from "../../lib/frontend/jobResults";
import { awaitJob, jobOf } from "../../lib/frontend/jobs";
import { SchedulingCheck } from "../../lib/frontend/jobScheduling";
import { findReplicas } from "../../lib/frontend/replicas";
import { type Address, addressOf, type Api } from "../../lib/kubernetes/client";
import { instanceOf, isFrontEnd } from "../../lib/kubernetes/frontEndLabels";
import { kindOf, nameOf, namespaceOf } from "../../lib/kubernetes/objectMeta";
import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import { liveStack, type Pair } from "../../lib/pulumi/liveObjects";
import { inOneLine } from "../../lib/terminal/output";
import { Failure } from "../../lib/util/errors";
import { type JsonObject, valueAt } from "../../lib/util/json";

/** The result of a backup. */
export interface BackupMade {
  /** Name of the front-end. */
  readonly name: string;
  readonly namespace: string;
  /** Name of the Job that made it. */
  readonly job: string;
  /** The newest backup, as its Job reported it. */
  readonly backup: LastBackup;
  /** Reason of the failure; undefined if it succeeded. */
  readonly reason: string | undefined;
  /** True if the Job was deleted because its pod couldn't run. */
  readonly cancelled?: true;
}

/** How a backup waits for its Job, and where it reports delays. */
interface Progress {
  readonly pause: () => Promise<void>;
  readonly say: (text: string) => void;
}

/** Makes a backup of each front-end of a stack now, as its CronJob would, and waits for it. */
export async function backUp(
  api: Api,
  stack: RehearsedStack,
  pause: () => Promise<void>,
  say: Progress["say"] = () => undefined,
): Promise<BackupMade[]> {
  const { pairs } = await liveStack(api, stack.resources);
  const cronJobs = pairs.filter(
    ({ declared }) =>
      kindOf(declared) === "CronJob" && nameOf(declared) === `${instanceOf(declared) ?? ""}-backup`,
  );
  if (cronJobs.length === 0) {
    throw new Failure("The stack declares no backups; set backup, and run npm run up.");
  }
  return Promise.all(cronJobs.map((cronJob) => backUpOne(api, cronJob, pairs, { pause, say })));
}

async function backUpOne(
  api: Api,
  { declared, live }: Pair,
  pairs: readonly Pair[],
  progress: Progress,
): Promise<BackupMade> {
  const [name, namespace] = [instanceOf(declared) ?? "", namespaceOf(declared) ?? "default"];
  if (live === undefined) {
    throw new Error(
      `There is no CronJob ${nameOf(declared) ?? ""} in namespace ${namespace}; run npm run up first.`,
    );
  }
  const set = pairs.find(({ live: one }) => one && isFrontEnd(one) && instanceOf(one) === name);
  // Its Job would look for the pod for four minutes.
  if (valueAt(set?.live, "spec", "replicas") === 0) {
    const command = shell`kubectl -n ${namespace} scale statefulset ${name} --replicas=1`;
    throw new Error(`${name} is switched off, and makes no backup; switch it on with ${command}.`);
  }
  const written = pairs.find(
    (pair) =>
      kindOf(pair.declared) === "ConfigMap" && pair.resource.name === `${name}-backup-result`,
  )?.live;
  const lastBackup = async (): Promise<LastBackup> => {
    const found = written && (await api.find(addressOf(written)));
    return backupStatus(found) ?? {};
  };
  await checkNodes(api, name, namespace, progress.say);
  const before = await lastBackup();
  const job = addressOf(await api.create(jobOf(live)));
  const end = await awaitEnding(api, job, progress);
  const backup = await lastBackup();
  const made = { name, namespace, job: job.name, backup, reason: reasonOf(end, before, backup) };
  return end.state === "cancelled" ? { ...made, cancelled: true } : made;
}

/** Warns about replicas on failed nodes. Throws if all are, because the Job would wait for the front-end for minutes. */
async function checkNodes(
  api: Api,
  name: string,
  namespace: string,
  say: Progress["say"],
): Promise<void> {
  const replicas = await findReplicas(api, name, namespace);
  const outages = replicas
    .filter(({ outage }) => outage?.cause === "nodeDown")
    .map((replica) => inOneLine(describeOutage(replica) ?? ""));
  if (outages.length > 0 && !replicas.some(({ isLeader }) => isLeader)) {
    throw new Error([`Front-end ${name} can't be backed up.`, ...outages].join("\n"));
  }
  for (const outage of outages) say(`Warning: ${outage}`);
}

/** Waits for a Job to end. Deletes the Job if its pod can't run, so that it doesn't start hours later. */
async function awaitEnding(api: Api, job: Address, { pause, say }: Progress): Promise<Ending> {
  const scheduling = new SchedulingCheck(api, job, (text) => {
    say(inOneLine(text));
  });
  const check = async (found: JsonObject | undefined): Promise<Ending | undefined> => {
    const end = endOf(found);
    const reason = end === undefined ? await scheduling.findFailure() : undefined;
    if (reason === undefined) return end;
    await api.remove(job, "Background");
    return { state: "cancelled", reason };
  };
  return awaitJob(api, job, check, pause);
}

/** How a Job ended: "done", "deleted", or why it failed; undefined while it runs. */
function endOf(job: JsonObject | undefined): Ending | undefined {
  if (job === undefined) return { state: "deleted" };
  const { state, reason = "its Job failed." } = jobStatus(job);
  return state === "running" ? undefined : { state, reason };
}

interface Ending {
  readonly state: "done" | "failed" | "deleted" | "cancelled";
  readonly reason?: string;
}

/** Reason why there is no new backup. A Job may be deleted as soon as it has ended, so then its result decides. */
function reasonOf(end: Ending, before: LastBackup, backup: LastBackup): string | undefined {
  if (end.state === "done") return undefined;
  if (end.state === "cancelled") return end.reason;
  if (end.state === "failed") return backup.error ?? end.reason;
  if (backup.error !== undefined && backup.failed !== before.failed) return backup.error;
  const isNew = backup.snapshot !== undefined && backup.snapshot !== before.snapshot;
  return isNew ? undefined : "somebody deleted its Job before it had ended.";
}
