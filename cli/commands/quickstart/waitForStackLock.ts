import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import { type StackLock, readLocks, mayBeActive } from "../../lib/pulumi/state/lock";

/**
 * Waits while an `up` from an earlier run still holds the stack's lock. Calls `release` if a killed process left the
 * lock.
 */
export async function waitForLock(
  stack: string,
  { execOptions, log }: Pick<CommandContext, "execOptions" | "log">,
  release: () => Promise<unknown>,
): Promise<void> {
  const listLocks = () => readLocks(`file://${execOptions.cwd}`, stack);
  let locks = listLocks();
  if (locks.some(isHeldLocally)) log("  Waiting for the previous `up` to finish.");
  while (locks.some(isHeldLocally)) {
    await sleep(1000);
    locks = listLocks();
  }
  // A lock from another host may be live, if the directory is shared.
  if (locks.length > 0 && !locks.some(mayBeActive)) await release();
}

function isHeldLocally(lock: StackLock): boolean {
  return lock.host === hostname() && mayBeActive(lock);
}
