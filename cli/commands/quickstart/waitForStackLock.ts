import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Tools } from "../../lib/pulumi/commandContext";
import { type Lock, locksAt, mayRun } from "../../lib/pulumi/state/lock";

/**
 * Waits while an `up` from an earlier run still holds the stack's lock. Calls `release` if a killed process left the
 * lock.
 */
export async function waitForLock(
  stack: string,
  { place, say }: Pick<Tools, "place" | "say">,
  release: () => Promise<unknown>,
): Promise<void> {
  const listLocks = () => locksAt(`file://${place.folder}`, stack);
  let locks = listLocks();
  if (locks.some(isHeldLocally)) say("  Waiting for the previous `up` to finish.");
  while (locks.some(isHeldLocally)) {
    await sleep(1000);
    locks = listLocks();
  }
  // A lock from another host may be live, if the directory is shared.
  if (locks.length > 0 && !locks.some(mayRun)) await release();
}

function isHeldLocally(lock: Lock): boolean {
  return lock.host === hostname() && mayRun(lock);
}
