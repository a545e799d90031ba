import { readImageJson } from "../../../components/util";
import type { Container, ContainerStatus, Node, Pod } from "./kinds";
import { findStatusCondition } from "./objects";

/** Lists a live pod's containers, and then its init containers. */
export function listAllContainers({ spec }: Pod): Container[] {
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
}

/** Returns the statuses of a pod's init containers and containers, in start order. */
export function getContainerStatuses(pod: Pod | undefined): ContainerStatus[] {
  const initContainers = pod?.status?.initContainerStatuses ?? [];
  return [...initContainers, ...(pod?.status?.containerStatuses ?? [])];
}

/**
 * Whether a container's latest run has failed and is still its current state. The kubelet then serves that run as the
 * current log, and has usually deleted the previous one.
 */
export function hasJustCrashed(status: ContainerStatus | undefined): boolean {
  return (status?.state?.terminated?.exitCode ?? 0) !== 0;
}

export function isContainerRunning(pod: Pod, container: string): boolean {
  const found = getContainerStatuses(pod).find((status) => status.name === container);
  return found?.state?.running !== undefined;
}

/** Returns how often the kubelet has restarted a container. */
export function getRestartCount(pod: Pod, container: string | undefined): number {
  const found = getContainerStatuses(pod).find((status) => status.name === container);
  return found?.restartCount ?? 0;
}

/** Returns true if the `Ready` condition of a pod or node is true. */
export function isReady(object: Node | Pod): boolean {
  return findStatusCondition(object, "Ready")?.status === "True";
}

/** Returns a container's start time in epoch milliseconds, or undefined if it hasn't started. */
export function getContainerStartTime(pod: Pod, container: string): number | undefined {
  const status = getContainerStatuses(pod).find(({ name }) => name === container);
  const time = status?.state?.running?.startedAt ?? status?.state?.terminated?.startedAt;
  return time ? Date.parse(time) : undefined;
}

/** Why a pod isn't ready. */
export interface PodProblem {
  /**
   * - "failed": a retry can't succeed.
   * - "stuck": the user must fix something first, such as an image reference.
   * - "unplaced": the pod is unschedulable until a node has capacity.
   * - "starting": the pod is still starting or retrying.
   */
  readonly state: "failed" | "stuck" | "unplaced" | "starting";
  /** Name of the affected container. */
  readonly container?: string;
  readonly text: string;
}

/** A rule that classifies an unready container. All of the given conditions must match. */
interface UnreadyRule {
  readonly state: "failed" | "stuck";
  /** Restricts the rule to the oned container and the init containers, which get fewer retries than the others. */
  readonly first?: true;
  /** Exit codes by which the image signals a permanent failure. */
  readonly codes?: readonly number[];
  /** Exit codes of transient failures, to which the rule doesn't apply. */
  readonly passing?: readonly number[];
  /** Minimum restart count. */
  readonly restarts?: number;
  /** Reasons of the container's `waiting` state. */
  readonly waiting?: readonly string[];
  /** Parts of the `waiting` messages of an overloaded kubelet or container runtime, to which the rule doesn't apply. */
  readonly busy?: readonly string[];
}

// Rules that classify unready containers. The image uses the same file in docker/library/start/pod.rb.
const rules = readImageJson("library/start/unready.json") as readonly UnreadyRule[];

/** Returns the most severe reason why a pod isn't ready, or undefined if the pod is ready. */
export function diagnosePod(pod: Pod | undefined): PodProblem | undefined {
  if (pod !== undefined && isReady(pod)) return undefined;
  const unready = getContainerStatuses(pod).filter((status) => status.ready !== true);
  const initContainers = pod?.status?.initContainerStatuses ?? [];
  const findMatch = (state: UnreadyRule["state"]): ContainerStatus | undefined =>
    unready.find((status) => {
      const isCritical = initContainers.includes(status) || status.name === "oned";
      return rules.some((rule) => rule.state === state && matchesRule(rule, status, isCritical));
    });
  const failed = findMatch("failed");
  if (failed) return { state: "failed", ...describeExit(failed) };
  const stuck = findMatch("stuck");
  if (stuck) {
    const text = `${getWaitingField(stuck, "reason")}: ${getWaitingField(stuck, "message") || "the node reports no details"}`;
    return { state: "stuck", container: stuck.name, text };
  }
  const scheduled = findStatusCondition(pod, "PodScheduled");
  if (scheduled?.status === "False") {
    const message = scheduled.message || scheduled.reason || "";
    return { state: "unplaced", text: `unschedulable: ${message}` };
  }
  const retrying = unready.find((status) => getExitCode(status) !== 0);
  if (retrying) return { state: "starting", ...describeExit(retrying) };
  return { state: "starting", text: describeStarting(unready) };
}

/** Returns the problem's message if the pod is stuck or unschedulable, otherwise undefined. */
export function getStartBlocker(problem: PodProblem | undefined): string | undefined {
  return problem?.state === "stuck" || problem?.state === "unplaced" ? problem.text : undefined;
}

const getWaitingField = (container: ContainerStatus, key: "message" | "reason"): string =>
  container.state?.waiting?.[key] ?? "";

function getLastTermination(container: ContainerStatus) {
  return container.state?.terminated ?? container.lastState?.terminated;
}

const getExitCode = (container: ContainerStatus): number =>
  getLastTermination(container)?.exitCode ?? 0;

function matchesRule(rule: UnreadyRule, container: ContainerStatus, isCritical: boolean): boolean {
  const [code, reason] = [getExitCode(container), getWaitingField(container, "reason")];
  return (
    (rule.first !== true || isCritical) &&
    (rule.codes ?? [code]).includes(code) &&
    rule.passing?.includes(code) !== true &&
    (container.restartCount ?? 0) >= (rule.restarts ?? 0) &&
    (rule.waiting ?? [reason]).includes(reason) &&
    rule.busy?.some((text) => getWaitingField(container, "message").includes(text)) !== true
  );
}

function describeStarting(containers: readonly ContainerStatus[]): string {
  const names = containers.map(({ name }) => name);
  if (names.length === 0) return "the pod was just created";
  const waiting = containers.map((status) => getWaitingField(status, "message")).find(Boolean);
  if (waiting !== undefined) return waiting;
  return `${names.join(", ")} ${names.length === 1 ? "isn't" : "aren't"} ready yet`;
}

/** Describes a container's exit by the last line of its termination message, which may be the whole log. */
function describeExit(container: ContainerStatus): { container: string; text: string } {
  const { name } = container;
  if (getLastTermination(container)?.reason === "OOMKilled") {
    return { container: name, text: `${name} ran out of memory (OOMKilled)` };
  }
  const lines = getLastTermination(container)?.message?.trim().split("\n") ?? [];
  // Skip the Ruby backtrace that follows an error message.
  const lastLine = lines.filter((line) => !/^\s+from /.test(line)).at(-1);
  const text = lastLine || `${name} exited with code ${getExitCode(container)}`;
  return { container: name, text };
}
