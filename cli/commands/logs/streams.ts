import { once } from "node:events";
import type { Readable, Writable } from "node:stream";
import { setTimeout } from "node:timers/promises";
import { rankCommandPods } from "../../../components/replicas";
import { CodedError, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { type FrontEndKey, inferStatefulSet } from "../../lib/frontend/location";
import {
  describeNodeOutages,
  findReplicas,
  isNodeConfirmedDown,
} from "../../lib/frontend/replicas";
import { ApiError, type KubeApi, toObjectRef } from "../../lib/kubernetes/client";
import { findCommandPod, isLeaderPod } from "../../lib/kubernetes/frontEnd";
import type { ContainerStatus, Pod } from "../../lib/kubernetes/kinds";
import { getName } from "../../lib/kubernetes/objects";
import { diagnosePod, getContainerStatuses, hasJustCrashed } from "../../lib/kubernetes/pods";
import { type LogQuery, readLines } from "../../lib/kubernetes/streams";
import { getErrorMessage } from "../../lib/util/errors";
import { rejectOnTimeout } from "../../lib/util/timeouts";
import { listPods, selectContainers, type Selection, type Target } from "./containers";

/** The logs to print, and their destination. */
export interface LogRequest {
  readonly api: KubeApi;
  readonly frontEnd: FrontEndKey;
  readonly selection: Selection;
  readonly query: Omit<LogQuery, "container">;
  readonly output: Writable;
  /** Prints a message to stderr, so that stdout has only log lines. */
  readonly log: (text: string) => void;
}

/** Time for a node to respond. The API server would wait 30 seconds for a failed node. */
const openTimeoutSeconds = 10;

/** Prints the selected logs once, and returns the exit code. An unavailable replica doesn't stop the others. */
export async function printLogs(request: LogRequest, pods: readonly Pod[]): Promise<number> {
  const { api, frontEnd, query, log } = request;
  const targets = await selectTargets(request, pods);
  const replicas = await findReplicas(api, frontEnd.name, frontEnd.namespace);
  let code = 0;
  for (const target of targets) {
    try {
      const own = replicas.filter(({ name }) => name === getName(target.pod));
      const [outage] = describeNodeOutages(own.filter(isNodeConfirmedDown));
      if (outage !== undefined) throw new CodedError("FrontEndUnreachable", outage);
      checkContainer(target, query.previous === true);
      const previous = query.previous === true && !hasJustCrashed(findContainerStatus(target));
      for await (const lines of readLines(await openLog(api, target, { ...query, previous }))) {
        await writeLines(request, target, lines);
      }
    } catch (error) {
      log(`Failed to read the log of ${formatTarget(target)}: ${getErrorMessage(error)}`);
      code = 1;
    }
  }
  return code;
}

async function selectTargets({ api, frontEnd, selection, log }: LogRequest, pods: readonly Pod[]) {
  const targets = selectContainers(pods, frontEnd.name, selection);
  if (selection.replica !== undefined || targets.length < 2) return targets;
  const { name } = await findCommandPod(api, inferStatefulSet(frontEnd, pods));
  const target = targets.find(({ pod }) => getName(pod) === name) ?? targets[0];
  if (target === undefined) return [];
  const role = isLeaderPod(target.pod) ? "the leader" : "because no leader is available";
  log(`Showing ${formatTarget(target)}, ${role}.`);
  return [target];
}

/** Throws if a container has no log to print, with the reason that the pod's status gives. */
function checkContainer(target: Target, isPrevious: boolean): void {
  const status = findContainerStatus(target);
  if (status?.lastState?.terminated !== undefined) return;
  if (isPrevious) {
    throw new CodedError("NoPreviousLog", "the container hasn't restarted. Omit --previous.");
  }
  if (status?.containerID !== undefined) return;
  const problem = diagnosePod(target.pod);
  const isOther = problem?.container !== undefined && problem.container !== target.container;
  const command = shell`logs ${getName(target.pod) ?? ""} --container ${problem?.container ?? ""}`;
  const hint = isOther ? `Run ${commandName} ${command}.` : "Add --follow to wait for it.";
  throw new CodedError("NotStarted", `the container hasn't started (${problem?.text}). ${hint}`);
}

function findContainerStatus({ pod, container }: Target): ContainerStatus | undefined {
  return getContainerStatuses(pod).find(({ name }) => name === container);
}

/** Opens a container's log. Throws if the container's node doesn't respond in time. */
export async function openLog(
  api: KubeApi,
  { pod, container }: Target,
  query: LogRequest["query"],
  signal?: AbortSignal,
): Promise<Readable> {
  const timeout = AbortSignal.timeout(openTimeoutSeconds * 1000);
  const opening = api.openLog(toObjectRef(pod), { ...query, container }, signal);
  return rejectOnTimeout(opening, timeout).catch((error: unknown) => {
    if (!timeout.aborted) throw error;
    const node = pod.spec?.nodeName;
    const message = `node ${node} didn't respond within ${openTimeoutSeconds} s. Check the node and its network.`;
    throw new CodedError("NodeUnreachable", message);
  });
}

/** Writes log lines, prefixed with the pod's name if all replicas are selected. */
async function writeLines(
  { output, selection }: LogRequest,
  { pod }: Target,
  lines: readonly string[],
): Promise<void> {
  const prefix = selection.replica === "all" ? `[${getName(pod)}] ` : "";
  const text = lines.map((line) => `${prefix}${line}\n`).join("");
  if (!output.write(text)) await once(output, "drain");
}

function formatTarget({ pod, container }: Target): string {
  return `${container} in pod ${getName(pod)}`;
}

const pollMilliseconds = 2000;

/** Follows the selected logs until a Job's pod has finished, or indefinitely for a service. Returns the exit code. */
export async function followLogs(request: LogRequest, pods: readonly Pod[]): Promise<number> {
  const { frontEnd, selection } = request;
  const followers = selectContainers(pods, frontEnd.name, selection)
    .slice(0, selection.replica === "all" ? undefined : 1)
    .map(({ pod, container }) => {
      // Keep to one pod for each of all replicas, and for a Job, whose next run would otherwise take over.
      const isFixed = selection.replica === "all" || isJobPod(pod);
      const fixed = { source: getName(pod) ?? "", container, replica: undefined };
      return new LogFollower(request, isFixed ? fixed : selection).run(pods);
    });
  return Math.max(...(await Promise.all(followers)));
}

function isJobPod(pod: Pod): boolean {
  return pod.spec?.restartPolicy === "Never";
}

/** Follows one log across lost connections, container restarts, pod replacements and failovers. */
class LogFollower {
  /** Kubernetes' timestamp of the last printed line. */
  private lastTime: string | undefined;
  private lastMessage = "";
  private current: Target | undefined;

  constructor(
    private readonly request: LogRequest,
    private readonly selection: Selection,
  ) {}

  async run(pods: readonly Pod[]): Promise<number> {
    for (let target = this.select(pods); ; target = await this.poll(target)) {
      if (target === undefined) return 1;
      const phase = target.pod.status?.phase ?? "";
      const isFinished = isJobPod(target.pod) && ["Succeeded", "Failed"].includes(phase);
      this.current = target;
      const isComplete = await this.stream(target);
      if (isFinished) return isComplete ? 0 : 1;
    }
  }

  /** Prints a container's log until the log ends or another container takes over. Returns true if the log ended. */
  private async stream(target: Target): Promise<boolean> {
    if (getContainerId(target) === undefined) {
      this.report(`Waiting for ${formatTarget(target)}: ${diagnosePod(target.pod)?.text}`);
      return false;
    }
    const { api, query } = this.request;
    const since = this.lastTime;
    const range = since === undefined ? query : { sinceTime: since };
    const controller = new AbortController();
    void this.abortOnChange(target, controller);
    try {
      const following = { ...range, follow: true, timestamps: true };
      const stream = await openLog(api, target, following, controller.signal);
      this.report(`Following ${formatTarget(target)}.`);
      // Resume from now after a lost stream, because --tail 0 would skip the lines written in between.
      if (query.tailLines === 0) this.lastTime ??= new Date().toISOString();
      for await (const lines of readLines(stream)) await this.print(target, lines, since);
      return true;
    } catch (error) {
      if (error instanceof ApiError && [401, 403].includes(error.code)) throw error;
      if (controller.signal.aborted) return false;
      this.report(`Failed to read the log of ${formatTarget(target)}: ${getErrorMessage(error)}`);
      return false;
    } finally {
      controller.abort();
    }
  }

  /** Prints the lines that are newer than `since`. The API rounds `sinceTime` down to seconds, and so repeats lines. */
  private async print(target: Target, lines: readonly string[], since: string | undefined) {
    const printed = since === undefined ? -1n : toNanoseconds(since);
    const fresh = lines.flatMap((line) => {
      const [prefix = "", time] = /^(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[-+]\d\d:\d\d)) /.exec(line) ?? [];
      // A line without a timestamp is an error message from the kubelet.
      if (time === undefined) this.report(line);
      if (time === undefined || toNanoseconds(time) <= printed) return [];
      this.lastTime = time;
      return this.request.query.timestamps === true ? line : line.slice(prefix.length);
    });
    await writeLines(this.request, target, fresh);
  }

  /** Ends a stream when the selection moves to another pod. A stream from a failed node never ends by itself. */
  private async abortOnChange(target: Target, controller: AbortController): Promise<void> {
    const getUid = (other: Target | undefined) => other?.pod.metadata?.uid;
    while (!controller.signal.aborted) {
      const next = await this.poll(target, controller.signal);
      if (getUid(next) !== getUid(target)) controller.abort();
    }
  }

  /** Waits, and returns the container to follow now. Returns undefined if a Job's pod was deleted. */
  private async poll(target: Target, signal?: AbortSignal): Promise<Target | undefined> {
    await setTimeout(pollMilliseconds);
    if (signal?.aborted === true) return target;
    try {
      return this.select(await listPods(this.request.api, this.request.frontEnd));
    } catch (error) {
      const isGone = isJobPod(target.pod) && !(error instanceof ApiError);
      const deleted = `Pod ${getName(target.pod)} was deleted.`;
      // Report an API error only. A replica's pod is briefly missing during every replacement.
      if (isGone || error instanceof ApiError) {
        this.report(isGone ? deleted : getErrorMessage(error));
      }
      return isGone ? undefined : target;
    }
  }

  /** Picks the leader among several replicas. During an election, keeps the current replica if it is reachable. */
  private select(pods: readonly Pod[]): Target | undefined {
    const targets = selectContainers(pods, this.request.frontEnd.name, this.selection);
    const ranked = rankCommandPods(pods, this.request.frontEnd).flatMap(({ name }) =>
      targets.filter(({ pod }) => getName(pod) === name),
    );
    const current = ranked.find(({ pod }) => getName(pod) === getName(this.current?.pod ?? {}));
    return ranked.find(({ pod }) => isLeaderPod(pod)) ?? current ?? ranked[0] ?? targets[0];
  }

  private report(message: string): void {
    if (message !== this.lastMessage) this.request.log(message);
    this.lastMessage = message;
  }
}

function getContainerId(target: Target): string | undefined {
  return findContainerStatus(target)?.containerID;
}

function toNanoseconds(time: string): bigint {
  const [fraction = "", digits = ""] = /\.(\d+)/.exec(time) ?? [];
  return (
    BigInt(Date.parse(time.replace(fraction, ""))) * 1_000_000n + BigInt(digits.padEnd(9, "0"))
  );
}
