import { stripVTControlCharacters } from "node:util";
import { isPermanentStartError } from "../../../../components/preflight";
import { type KubeApi, toObjectRef } from "../../../lib/kubernetes/client";
import type { Pod } from "../../../lib/kubernetes/kinds";
import { hasLabels, sortNewestFirst } from "../../../lib/kubernetes/objects";
import { truncate, escapeControlCharacters } from "../../../lib/terminal/output";
import { type AwaitedJob, AwaitedJobs } from "./events";

/** Receives the latest log line of a Job. */
export type JobLogListener = (job: AwaitedJob, text: string) => void;

const repeatIntervalMs = 60_000;
const maxLineLength = 200;

/** Polls the logs of the Jobs that an update is waiting for. */
export class JobLogPoller {
  private readonly lastLines = new Map<string, { readonly text: string; readonly time: number }>();
  private readonly awaited = new AwaitedJobs();
  private isPolling = false;

  constructor(
    private readonly api: KubeApi,
    private readonly onJobLog: JobLogListener,
    private readonly now: () => number = () => performance.now(),
  ) {}

  readonly onEvent = this.awaited.onEvent;

  /** Reports each Job's latest log line if it is new, and repeats an unchanged line every minute. */
  async poll(): Promise<void> {
    if (this.isPolling) return;
    this.isPolling = true;
    // A failed request, or missing permission to read logs, must not affect the update.
    await Promise.allSettled(this.awaited.all.map((job) => this.pollJob(job)));
    this.isPolling = false;
  }

  private async pollJob(job: AwaitedJob): Promise<void> {
    const pod = await findNewestPod(this.api, job);
    if (pod === undefined) return;
    await abortIfStuck(this.api, job, pod);
    const text = await readLastLine(this.api, pod);
    const last = this.lastLines.get(job.urn);
    const isRepeat = last?.text === text && this.now() - last.time < repeatIntervalMs;
    if (text === "" || isRepeat || !this.awaited.has(job)) return;
    this.lastLines.set(job.urn, { text, time: this.now() });
    this.onJobLog(job, text);
  }
}

async function findNewestPod(api: KubeApi, { name, namespace }: AwaitedJob) {
  const pods = await api.list("v1", "Pod", namespace);
  return sortNewestFirst(pods.filter((pod) => hasLabels(pod, { "job-name": name })))[0];
}

async function readLastLine(api: KubeApi, pod: Pod): Promise<string> {
  // The image prefixes each line with its entrypoint command, which is also the container name.
  const container = pod.spec?.containers?.[0]?.name ?? "";
  const log = await api.log(toObjectRef(pod), { tailLines: 10 });
  const lines = log.split("\n").map((line) => cleanLine(line, container));
  return lines.filter((line) => line !== "").at(-1) ?? "";
}

// The scheduler appends this to the reason why a pod is unschedulable.
const schedulerSuffix = /[.,]? (no new claims to deallocate|preemption: ).*$/;

/** Removes colors, control characters and the container prefix from a log line, and truncates it. */
function cleanLine(line: string, container: string): string {
  const plain = stripVTControlCharacters(line).replace(/\p{Cc}+/gu, " ");
  const text = (
    plain.startsWith(`${container}: `) ? plain.slice(container.length + 2) : plain
  ).trim();
  return truncate(escapeControlCharacters(text.replace(schedulerSuffix, "")), maxLineLength);
}

/**
 * Fails the preflight Job at once if its pod can never start. Pulumi would otherwise report the reason only after the
 * Job's deadline.
 */
export async function abortIfStuck(
  api: KubeApi,
  { name, namespace }: AwaitedJob,
  pod: Pod,
): Promise<void> {
  if (!hasLabels(pod, { "app.kubernetes.io/component": "trial" })) return;
  const waiting = (pod.status?.containerStatuses ?? []).map(
    (container) => container.state?.waiting?.message ?? "",
  );
  if (!waiting.some(isPermanentStartError)) return;
  const metadata = { name, namespace };
  const spec = { activeDeadlineSeconds: 1 };
  await api.apply({ apiVersion: "batch/v1", kind: "Job", metadata, spec });
}
