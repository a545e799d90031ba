import { stripVTControlCharacters } from "node:util";
import type { EngineEvent } from "@pulumi/pulumi/automation";
import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { isLabelled, newestFirst } from "../../../lib/kubernetes/objectMeta";
import { shortened, visible } from "../../../lib/terminal/output";
import { type JsonObject, objectsAt, textAt } from "../../../lib/util/json";
import { endIfStuck } from "./abortPreflightJob";
import { type AwaitedJob, AwaitedJobs } from "./engineEvents";

/** Takes what a Job says. */
export type Tell = (job: AwaitedJob, text: string) => void;

const minute = 60_000;
const longest = 200;

/** Reads what the Jobs say that an update waits for. */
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

  /** Tells what is new of the Jobs, and each minute the same again. */
  async look(): Promise<void> {
    if (this.isLooking) return;
    this.isLooking = true;
    // Without an answer or the right to read logs, the update goes on as well.
    await Promise.allSettled(this.awaited.all.map((job) => this.lookAt(job)));
    this.isLooking = false;
  }

  private async lookAt(job: AwaitedJob): Promise<void> {
    const pod = await newestPod(this.api, job);
    if (pod === undefined) return;
    await endIfStuck(this.api, job, pod);
    const text = await newestLine(this.api, pod);
    const last = this.told.get(job.urn);
    const isOld = last?.text === text && this.now() - last.time < minute;
    if (text === "" || isOld || !this.awaited.has(job)) return;
    this.told.set(job.urn, { text, time: this.now() });
    this.tell(job, text);
  }
}

async function newestPod(api: Api, { name, namespace }: AwaitedJob) {
  const pods = await api.list("v1", "Pod", namespace);
  return newestFirst(pods.filter((pod) => isLabelled(pod, { "job-name": name })))[0];
}

async function newestLine(api: Api, pod: JsonObject): Promise<string> {
  // Each line begins with the role, which is the name of the container.
  const role = textAt(objectsAt(pod, "spec", "containers")[0], "name") ?? "";
  const log = await api.log(addressOf(pod), { tailLines: 10 });
  const lines = log.split("\n").map((line) => readable(line, role));
  return lines.filter((line) => line !== "").at(-1) ?? "";
}

// What the scheduler adds to the reason why a pod has no node.
const attempts = /[.,]? (no new claims to deallocate|preemption: ).*$/;

/** A line without colours, control characters and the role that wrote it. */
function readable(line: string, role: string): string {
  const plain = stripVTControlCharacters(line).replace(/\p{Cc}+/gu, " ");
  const text = (plain.startsWith(`${role}: `) ? plain.slice(role.length + 2) : plain).trim();
  return shortened(visible(text.replace(attempts, "")), longest);
}
