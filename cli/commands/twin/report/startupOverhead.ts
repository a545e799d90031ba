import { begunAt } from "../../../lib/kubernetes/podStatus";
import type { JsonObject } from "../../../lib/util/json";
import type { Stage } from "../clone/manifests";

/**
 * Seconds of a start that only a twin needs: its database server starts with the pod, and so does what cuts it off. The role
 * `prepare`, whose log this is, also simulates its drivers.
 */
export function ownSeconds(pod: JsonObject, stage: Stage, log: string): number {
  const first = ["cut-off", "server", "check"].map((name) => begunAt(pod, name)).find(Boolean);
  // In a rollback, a real front-end puts the backup on its volume too.
  const next = begunAt(pod, stage === "back" ? "twin" : "prepare");
  const before = first === undefined || next === undefined ? 0 : next - first;
  return (before + simulating(log)) / 1000;
}

/** Milliseconds between two lines of a log with times; 0 if an older image doesn't write them. */
function simulating(log: string): number {
  const [begin = 0, end = 0] = ["simulating the drivers", "the drivers are simulated"].map(
    (text) => {
      const line = log.split("\n").find((one) => one.endsWith(text)) ?? "";
      return Date.parse(line.split(" ", 1)[0] ?? "") || 0;
    },
  );
  return Math.max(0, end - begin);
}
