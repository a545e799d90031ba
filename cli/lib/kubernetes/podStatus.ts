import { imageTable } from "../../../components/util";
import { type Json, type JsonObject, objectsAt, textAt, valueAt } from "../util/json";
import { conditionOf } from "./objectMeta";

/** Statuses of a pod's containers, in the order in which they start. */
export function containersOf(pod: JsonObject | undefined): JsonObject[] {
  return ["initContainerStatuses", "containerStatuses"].flatMap((key) =>
    objectsAt(pod, "status", key),
  );
}

/** True if a container runs now. */
export function runs(pod: JsonObject, container: string): boolean {
  const found = containersOf(pod).find((one) => one["name"] === container);
  return valueAt(found, "state", "running") !== undefined;
}

/** True if all of the pod works. */
export function isReady(pod: JsonObject): boolean {
  return conditionOf(pod, "Ready")?.["status"] === "True";
}

/** Time when a container began first, in milliseconds; undefined before that. */
export function begunAt(pod: JsonObject, container: string): number | undefined {
  const found = containersOf(pod).find((one) => one["name"] === container);
  const time = ["running", "terminated"]
    .map((state) => textAt(found, "state", state, "startedAt"))
    .find((one) => one !== undefined);
  return time === undefined ? undefined : Date.parse(time);
}

/** Why a pod isn't ready. */
export interface PodProblem {
  /**
   * "failed": another try can't help. "stuck": somebody has to remove an obstacle first. "unplaced": no node takes the pod, until one has room.
   * "starting": it takes its time, or tries again.
   */
  readonly state: "failed" | "stuck" | "unplaced" | "starting";
  /** The container whose problem it is. */
  readonly container?: string;
  readonly text: string;
}

/** A row of the table that says why a container doesn't start: all that it has must be so. */
interface Rule {
  readonly state: "failed" | "stuck";
  /** It is oned's, or one that runs before it. These fail at once, and the others get some more tries. */
  readonly first?: true;
  /** Roles of the image end with these if no other try can help. */
  readonly codes?: readonly number[];
  /** It didn't end with these, after which another try may help. */
  readonly passing?: readonly number[];
  /** It has started again so often. */
  readonly restarts?: number;
  /** What Kubernetes says while the container waits. */
  readonly waiting?: readonly string[];
}

// docker/library/start/pod.rb reads it too, for the Job that waits for a front-end.
const rules = imageTable("library/start/unready.json") as readonly Rule[];

/** Why a pod isn't ready, the gravest first; undefined if it is. */
export function problemOf(pod: JsonObject | undefined): PodProblem | undefined {
  if (pod !== undefined && isReady(pod)) return undefined;
  const unready = containersOf(pod).filter((one) => one["ready"] !== true);
  const first = objectsAt(pod, "status", "initContainerStatuses");
  const found = (state: Rule["state"]): JsonObject | undefined =>
    unready.find((one) => rules.some((rule) => rule.state === state && fits(rule, one, first)));
  const failed = found("failed");
  if (failed) return { state: "failed", ...ended(failed) };
  const stuck = found("stuck");
  if (stuck) {
    const text = `${waiting(stuck, "reason")}: ${waiting(stuck, "message") || "the node says no more"}`;
    return { state: "stuck", container: nameOf(stuck), text };
  }
  const refusal = refusalOfNodes(pod);
  if (refusal !== undefined) return { state: "unplaced", text: `no node takes it: ${refusal}` };
  const again = unready.find((one) => codeOf(one) !== 0);
  return { state: "starting", ...(again ? ended(again) : { text: startingNow(unready) }) };
}

/** What somebody has to remove before the pod can start; undefined if it only takes its time. */
export function obstacleOf(problem: PodProblem | undefined): string | undefined {
  return problem?.state === "stuck" || problem?.state === "unplaced" ? problem.text : undefined;
}

/** Message of the scheduler if no node takes the pod; undefined if one does, or may. */
function refusalOfNodes(pod: JsonObject | undefined): string | undefined {
  const placed = conditionOf(pod, "PodScheduled");
  if (placed?.["status"] !== "False") return undefined;
  return textAt(placed, "message") ?? textAt(placed, "reason") ?? "";
}

const nameOf = (container: JsonObject): string => textAt(container, "name") ?? "";

const waiting = (container: JsonObject, key: string): string =>
  textAt(container, "state", "waiting", key) ?? "";

function lastEnd(container: JsonObject): Json | undefined {
  return valueAt(container, "state", "terminated") ?? valueAt(container, "lastState", "terminated");
}

const codeOf = (container: JsonObject): number =>
  Number(valueAt(lastEnd(container), "exitCode") ?? 0);

function fits(rule: Rule, container: JsonObject, first: readonly JsonObject[]): boolean {
  const [code, reason] = [codeOf(container), waiting(container, "reason")];
  return (
    (rule.first !== true || first.includes(container) || nameOf(container) === "oned") &&
    (rule.codes ?? [code]).includes(code) &&
    rule.passing?.includes(code) !== true &&
    Number(container["restartCount"] ?? 0) >= (rule.restarts ?? 0) &&
    (rule.waiting ?? [reason]).includes(reason)
  );
}

function startingNow(containers: readonly JsonObject[]): string {
  const names = containers.map(nameOf);
  if (names.length === 0) return "it was created a moment ago";
  return `${names.join(", ")} ${names.length === 1 ? "isn't" : "aren't"} ready yet`;
}

/** Its last words; all of them may be its whole log. */
function ended(container: JsonObject): { container: string; text: string } {
  const name = nameOf(container);
  if (textAt(lastEnd(container), "reason") === "OOMKilled") {
    return { container: name, text: `${name} was killed for lack of memory` };
  }
  const lines = textAt(lastEnd(container), "message")?.trim().split("\n") ?? [];
  // Below the error of a program in Ruby are the calls that led there.
  const words = lines.filter((line) => !/^\s+from /.test(line)).at(-1);
  return { container: name, text: words || `${name} ended with code ${codeOf(container)}` };
}
