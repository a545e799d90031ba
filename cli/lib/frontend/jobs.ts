import { randomBytes } from "node:crypto";
import { type LastBackup, parseLastBackup } from "../../../components/backup";
import { findStrandedVolume } from "../../../components/replicas";
import { poll } from "../../../components/util";
import { BlockedPodTimer } from "../kubernetes/blockedPodTimer";
import { ApiError, type KubeApi, type ObjectRef } from "../kubernetes/client";
import type { ConfigMap, CronJob, Job, Pod } from "../kubernetes/kinds";
import { buildOwnerReference, getLabel, getName, getNamespace } from "../kubernetes/objects";
import { isReady, getStartBlocker, diagnosePod } from "../kubernetes/pods";
import type { Log } from "../kubernetes/streams";
import { toSingleLine } from "../terminal/output";

const secondsPerDay = 24 * 3600;

/** Builds a Job from a CronJob's template, like `kubectl create job --from`. The Job and its log are kept for a day. */
export function buildJobFromCronJob(cronJob: CronJob): Job {
  const { metadata, spec } = cronJob.spec?.jobTemplate ?? {};
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      ...metadata,
      name: `${getName(cronJob) ?? ""}-${randomBytes(4).toString("hex")}`,
      namespace: getNamespace(cronJob) ?? "default",
      annotations: { "cronjob.kubernetes.io/instantiate": "manual" },
      // Don't make the CronJob the Job's controller, or its history limit would delete the Job early.
      ownerReferences: [buildOwnerReference(cronJob, "batch/v1", "CronJob")],
    },
    spec: { ttlSecondsAfterFinished: secondsPerDay, ...spec },
  };
}

export async function findJobPod(
  api: Pick<KubeApi, "list">,
  { name, namespace = "default" }: ObjectRef,
) {
  const pods = await api.list("v1", "Pod", namespace);
  return pods.find((pod) => getLabel(pod, "job-name") === name);
}

/** Maximum number of consecutive transient API server errors. */
const maxAttempts = 60;

/** Polls a Job until `getResult` returns a value. `getResult` receives undefined if the Job no longer exists. */
export function pollJob<T>(
  api: KubeApi,
  ref: ObjectRef,
  getResult: (job: Job | undefined) => Promise<T | undefined>,
  pause: () => Promise<unknown>,
): Promise<T> {
  let failures = 0;
  return poll(pause, async () => {
    try {
      const result = await getResult(await api.find({ ...ref, kind: "Job" }));
      failures = 0;
      return result;
    } catch (error) {
      if (!isTransient(error) || ++failures >= maxAttempts) throw error;
      return undefined;
    }
  });
}

/** Returns true for errors that are worth a retry. A Job keeps running while the API server restarts. */
function isTransient(error: unknown): boolean {
  return error instanceof ApiError && (error.code === 0 || error.code === 429 || error.code >= 500);
}

export interface JobStatus {
  readonly state: "done" | "failed" | "running";
  /** Completion time, or start time if the Job is still running (ISO 8601, UTC). */
  readonly time: string | undefined;
  /** Why the Job failed. */
  readonly reason: string | undefined;
}

export function getJobStatus(job: Job): JobStatus {
  const status = job.status ?? {};
  const conditions = (status.conditions ?? []).filter((entry) => entry.status === "True");
  const complete = conditions.find(({ type }) => type === "Complete");
  const failed = conditions.find(({ type }) => type === "Failed");
  const changed = (complete ?? failed)?.lastTransitionTime;
  const completed = status.completionTime || changed;
  if (complete) return { state: "done", time: completed, reason: undefined };
  if (!failed) return { state: "running", time: status.startTime, reason: undefined };
  const reason = failed.message || failed.reason;
  return { state: "failed", time: changed, reason };
}

/** Parses the ConfigMap in which backup Jobs store their result. */
export function parseBackupResult(result: ConfigMap | undefined): LastBackup | undefined {
  return result && parseLastBackup(result.data ?? {});
}

/** Waits for a Job to end. Deletes the Job if its pod can't run, so that it doesn't start hours later. */
export function waitForOutcome(api: KubeApi, job: ObjectRef, pause: () => Promise<void>, log: Log) {
  const scheduling = new SchedulingCheck(api, job, (text) => {
    log(toSingleLine(text));
  });
  const check = async (live: Job | undefined): Promise<JobOutcome | undefined> => {
    if (live === undefined) return { state: "deleted" };
    const { state, reason = "the Job failed." } = getJobStatus(live);
    if (state !== "running") return { state, reason };
    const failure = await scheduling.findFailure();
    if (failure === undefined) return undefined;
    await api.remove(job, "Background");
    return { state: "cancelled", reason: failure };
  };
  return pollJob(api, job, check, pause);
}

export interface JobOutcome {
  readonly state: "done" | "failed" | "deleted" | "cancelled";
  readonly reason?: string;
}

// How long a Job's pod may stay unscheduled. It is long enough to provision a volume.
const schedulingSeconds = 60;

/** Detects a Job whose pod can't run, for which Kubernetes would wait until the Job's deadline. */
export class SchedulingCheck {
  private readonly timer: BlockedPodTimer;

  constructor(
    private readonly api: Pick<KubeApi, "find" | "list">,
    private readonly job: ObjectRef,
    log: (text: string) => void,
  ) {
    const report = (blocker: string): void => {
      log(`Job ${job.name} is waiting for its pod: ${blocker}`);
    };
    this.timer = new BlockedPodTimer(report, {
      quietSeconds: 0,
      timeoutSeconds: schedulingSeconds,
    });
  }

  /** Returns why the pod can't run, or undefined if it runs or may still start. `now` is in seconds. */
  async findFailure(now = performance.now() / 1000): Promise<string | undefined> {
    const { namespace = "default" } = this.job;
    const pod = await findJobPod(this.api, this.job);
    if (pod === undefined) return undefined;
    const node = await this.findFailedNode(pod);
    if (node !== undefined) return `node ${node} of the pod is NotReady. Run the command again.`;
    const problem = diagnosePod(pod);
    const volume =
      problem?.state === "unplaced" && (await findStrandedVolume(this.api, namespace, pod));
    if (volume) {
      const hint = volume.isCordoned
        ? "Uncordon the node"
        : "Bring the node back, or change backup.repository";
      return `the pod can't be scheduled, because ${volume.reason}. ${hint}.`;
    }
    const blocker = getStartBlocker(problem);
    if (!this.timer.hasExpired(blocker, now)) return undefined;
    return `the pod hasn't started within ${schedulingSeconds} s: ${blocker}`;
  }

  private async findFailedNode(pod: Pod): Promise<string | undefined> {
    const name = pod.spec?.nodeName;
    const isActive = ["Pending", "Running"].includes(pod.status?.phase ?? "");
    if (name === undefined || !isActive || isReady(pod)) return undefined;
    // Ignore a failure to read the Node, such as a missing permission. The Node only improves the error message.
    const ref = { apiVersion: "v1", kind: "Node", name } as const;
    const node = await this.api.find(ref).catch(() => undefined);
    return node === undefined || isReady(node) ? undefined : name;
  }
}
