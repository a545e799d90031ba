import { setTimeout as sleep } from "node:timers/promises";
import { CodedError } from "../../../../components/util";
import type { JsonObject } from "../../../lib/util/json";
import type { User } from "../interrupt";

// Brief delays aren't reported. The timeout leaves time for a cluster to add a node, or for a registry to recover.
const [quietSeconds, timeoutSeconds] = [5, 300];

/** Tracks how long a pod has been blocked from starting. */
export class Patience {
  private since: number | undefined;
  private readonly said = new Set<string>();

  constructor(private readonly log: User["say"]) {}

  /** Logs each blocker once, and throws if the pod stays blocked for too long. `now` is in milliseconds. */
  bear(blocker: string | undefined, now = performance.now()): void {
    if (blocker === undefined) {
      this.since = undefined;
      return;
    }
    this.since ??= now;
    const seconds = (now - this.since) / 1000;
    if (seconds >= timeoutSeconds) {
      throw new CodedError("CloneStartTimeout", `The clone can't start: ${blocker}`);
    }
    if (seconds < quietSeconds || this.said.has(blocker)) return;
    this.said.add(blocker);
    this.log(`The clone is waiting: ${blocker}`);
  }
}

/** Calls `poll` until it returns a pod. Until then, `poll` returns what blocks the pod from starting, if anything. */
export async function awaitedPod(
  { say: log, signal }: User,
  poll: () => Promise<JsonObject | string | undefined>,
): Promise<JsonObject> {
  const timer = new Patience(log);
  for (;;) {
    signal.throwIfAborted();
    const result = await poll();
    if (typeof result === "object") return result;
    timer.bear(result);
    await sleep(500);
  }
}
