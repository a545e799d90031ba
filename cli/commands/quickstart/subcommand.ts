import { hostname } from "node:os";
import { commandName } from "../../lib/args/parser";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import { type StackLock, readLocks, mayBeActive } from "../../lib/pulumi/state/locks";
import { pollUntil } from "../../lib/util/timeouts";
import type { Host } from "./host/host";

/**
 * Runs another command of this CLI as a subprocess. If it fails, the error includes the last 20 lines of its output.
 */
export async function runSubcommand(host: Host, ...commandArgs: readonly string[]): Promise<void> {
  const tail: string[] = [];
  const onLine = (line: string): void => {
    if (line.trim() !== "") tail.push(line);
    if (tail.length > 20) tail.shift();
  };
  const [, program = ""] = process.argv;
  const args = [...process.execArgv, program, ...commandArgs];
  await host.shell.follow(onLine, process.execPath, ...args).catch((error: unknown) => {
    const command = `${commandName} ${commandArgs.join(" ")}`;
    throw new Error(`${tail.join("\n")}\n\n\`${command}\` failed.`, { cause: error });
  });
}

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
  const isFree = () => !listLocks().some(isHeldLocally);
  if (!isFree()) log("  Waiting for the previous `up` to finish.");
  await pollUntil(Infinity, 1000, isFree);
  const locks = listLocks();
  // Release only locks of dead local processes. In a shared directory, another host may still hold its lock.
  if (locks.length > 0 && !locks.some(mayBeActive)) await release();
}

function isHeldLocally(lock: StackLock): boolean {
  return lock.host === hostname() && mayBeActive(lock);
}
