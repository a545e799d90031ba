import { stripVTControlCharacters } from "node:util";
import type { EngineEvent } from "@pulumi/pulumi/automation";
import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { isLabelled, newestFirst } from "../../../lib/kubernetes/objectMeta";
import { shortened, visible } from "../../../lib/terminal/output";
import { type JsonObject, objectsAt, textAt } from "../../../lib/util/json";
import { endIfStuck } from "./abortPreflightJob";
import { type AwaitedJob, AwaitedJobs } from "./engineEvents";

/** Receives the latest log line of a Job. */
export type Tell = (job: AwaitedJob, text: string) => void;

const repeatIntervalMs = 60_000;
const maxLineLength = 200;

/** Polls the logs of the Jobs that an update is waiting for. */
export class Progress {
  private readonly told = new Map<string, { readonly text: string; readonly time: number }>();
  private readonly awaited = new AwaitedJobs();
  private isLooking = false;

  constructor(
    private readonly api: Api,
    private readonly tell: Tell,
    private readonly now: () => number = () => performance.now(),
  ) {}

  readonly hear = (event: EngineEvent): void => {
    this.awaited.hear(event);
  };

  /** Reports each Job's latest log line if it is new, and repeats an unchanged line every minute. */
  async look(): Promise<void> {
    if (this.isLooking) return;
    this.isLooking = true;
    // A failed request, or missing permission to read logs, must not affect the update.
    await Promise.allSettled(this.awaited.all.map((job) => this.lookAt(job)));
    this.isLooking = false;
  }

  private async lookAt(job: AwaitedJob): Promise<void> {
    const pod = await findNewestPod(this.api, job);
    if (pod === undefined) return;
    await endIfStuck(this.api, job, pod);
    const text = await readLastLine(this.api, pod);
    const last = this.told.get(job.urn);
    const isRepeat = last?.text === text && this.now() - last.time < repeatIntervalMs;
    if (text === "" || isRepeat || !this.awaited.has(job)) return;
    this.told.set(job.urn, { text, time: this.now() });
    this.tell(job, text);
  }
}

async function findNewestPod(api: Api, { name, namespace }: AwaitedJob) {
  const pods = await api.list("v1", "Pod", namespace);
  return newestFirst(pods.filter((pod) => isLabelled(pod, { "job-name": name })))[0];
}

async function readLastLine(api: Api, pod: JsonObject): Promise<string> {
  // The image prefixes each line with its entrypoint command, which is also the container name.
  const container = textAt(objectsAt(pod, "spec", "containers")[0], "name") ?? "";
  const log = await api.log(addressOf(pod), { tailLines: 10 });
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
  return shortened(visible(text.replace(schedulerSuffix, "")), maxLineLength);
}
