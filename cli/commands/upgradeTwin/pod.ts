import { CodedError, poll } from "../../../components/util";
import type { Pod } from "../../lib/kubernetes/kinds";
import type { InterruptibleSession } from "../../lib/temporary/interrupts";

// Report a blocked pod after 5 s. Give up after 300 s, enough for a new node to join or a registry to recover.
const [quietSeconds, timeoutSeconds] = [5, 300];

/** Tracks how long a pod has been blocked from starting. */
export class BlockedPodTimer {
  private since: number | undefined;
  private readonly reported = new Set<string>();

  constructor(private readonly log: InterruptibleSession["log"]) {}

  /** Logs each blocker once, and throws if the pod stays blocked for too long. `now` is in milliseconds. */
  update(blocker: string | undefined, now = performance.now()): void {
    if (blocker === undefined) {
      this.since = undefined;
      return;
    }
    this.since ??= now;
    const seconds = (now - this.since) / 1000;
    if (seconds >= timeoutSeconds) {
      throw new CodedError("CloneStartTimeout", `The clone can't start: ${blocker}`);
    }
    if (seconds < quietSeconds || this.reported.has(blocker)) return;
    this.reported.add(blocker);
    this.log(`The clone is waiting: ${blocker}`);
  }
}

/** Calls `check` until it returns a pod. Until then, `check` returns what blocks the pod from starting, if anything. */
export function waitForPod(
  { log, signal }: InterruptibleSession,
  check: () => Promise<Pod | string | undefined>,
): Promise<Pod> {
  const timer = new BlockedPodTimer(log);
  return poll(500, async () => {
    signal.throwIfAborted();
    const result = await check();
    if (typeof result === "object") return result;
    timer.update(result);
    return undefined;
  });
}
