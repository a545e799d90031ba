import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Tools } from "../../lib/pulumi/commandContext";
import { type Lock, locksAt, mayRun } from "../../lib/pulumi/state/lock";

/**
 * Waits for an `up` that outlived the command which began it, and calls `release` if another was killed: Pulumi then takes the
 * state for locked.
 */
export async function waitForLock(
  stack: string,
  { place, say }: Pick<Tools, "place" | "say">,
  release: () => Promise<unknown>,
): Promise<void> {
  const look = () => locksAt(`file://${place.folder}`, stack);
  let found = look();
  if (found.some(runsHere)) say("  The last `up` is still at work; this waits for it.");
  while (found.some(runsHere)) {
    await sleep(1000);
    found = look();
  }
  // Another machine may use the same folder.
  if (found.length > 0 && !found.some(mayRun)) await release();
}

function runsHere(lock: Lock): boolean {
  return lock.host === hostname() && mayRun(lock);
}
