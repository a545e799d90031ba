import { CodedError, poll } from "../../../components/util";
import { BlockedPodTimer } from "../../lib/kubernetes/blockedPodTimer";
import type { Pod } from "../../lib/kubernetes/kinds";
import type { InterruptibleSession } from "../../lib/temporary/interrupts";

/** Calls `check` until it returns a pod. Until then, `check` returns what blocks the pod from starting, if anything. */
export function waitForPod(
  { log, signal }: InterruptibleSession,
  check: () => Promise<Pod | string | undefined>,
): Promise<Pod> {
  const timer = new BlockedPodTimer(
    (blocker) => {
      log(`The clone is waiting: ${blocker}`);
    },
    { quietSeconds: 5 },
  );
  return poll(500, async () => {
    signal.throwIfAborted();
    const result = await check();
    if (typeof result === "object") return result;
    if (!timer.hasExpired(result)) return undefined;
    throw new CodedError("CloneStartTimeout", `The clone can't start: ${result}`);
  });
}
