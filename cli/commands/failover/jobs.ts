import { CodedError, shell } from "../../../components/util";
import { getCronJobName } from "../../../components/workload";
import { buildJobFromCronJob, getJobStatus, waitForOutcome } from "../../lib/frontend/jobs";
import type { FrontEndPod } from "../../lib/frontend/replicas";
import { type KubeApi, toObjectRef } from "../../lib/kubernetes/client";
import type { CronJob, Job } from "../../lib/kubernetes/kinds";
import { getName } from "../../lib/kubernetes/objects";
import type { Log } from "../../lib/kubernetes/streams";

export interface JobContext {
  readonly api: KubeApi;
  readonly log: Log;
  /** The delay between two polls of a Job. */
  readonly pause: () => Promise<void>;
}

export function findCronJob(api: KubeApi, frontEnd: FrontEndPod, suffix: string) {
  const name = getCronJobName(frontEnd, suffix);
  return api.find({ apiVersion: "batch/v1", kind: "CronJob", name, namespace: frontEnd.namespace });
}

/**
 * Runs a CronJob now, and throws if the Job fails. Its running Jobs finish first: they have started with older data, and
 * their results would otherwise count as the newest. `task` replaces the Job's OPENNEBULA_TASK.
 */
export async function runCronJob(
  cronJob: CronJob,
  { api, log, pause }: JobContext,
  task?: string,
): Promise<void> {
  const { name, namespace = "default" } = toObjectRef(cronJob);
  const isActive = (job: Job) =>
    getJobStatus(job).state === "running" &&
    job.metadata?.ownerReferences?.some((owner) => owner.name === name);
  for (const job of (await api.list("batch/v1", "Job", namespace)).filter(isActive)) {
    log(`Waiting for Job ${getName(job) ?? ""}.`);
    await waitForOutcome(api, toObjectRef(job), pause, log);
  }
  const template = buildJobFromCronJob(cronJob);
  const job = toObjectRef(
    await api.create(task === undefined ? template : replaceTask(template, task)),
  );
  log(`Running Job ${job.name}.`);
  const { state, reason = "it was deleted" } = await waitForOutcome(api, job, pause, log);
  if (state === "done") return;
  const command = shell`kubectl -n ${namespace} logs job/${job.name}`;
  throw new CodedError(
    "FailoverFailed",
    `Job ${job.name} failed: ${reason}\nSee ${command}. Then run the failover again, or undo it with --cancel.`,
  );
}

function replaceTask(job: Job, task: string): Job {
  const copy = structuredClone(job);
  const containers = copy.spec?.template?.spec?.containers ?? [];
  for (const variable of containers.flatMap(({ env = [] }) => env)) {
    if (variable.name === "OPENNEBULA_TASK") variable.value = task;
  }
  return copy;
}
