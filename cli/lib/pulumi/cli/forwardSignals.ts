import type { ChildProcess } from "node:child_process";
import { tryOrUndefined } from "../../util/errors";

/**
 * Forwards SIGINT and SIGTERM to a command, and keeps this process alive meanwhile. Pulumi cancels on the first signal and
 * terminates on the second; the third kills it. A command that isn't detached gets Ctrl-C from the terminal. Returns a function that
 * stops forwarding.
 */
export function forwardSignals(child: ChildProcess, isDetached: boolean): () => void {
  let count = 0;
  const forward = (received: NodeJS.Signals): void => {
    count += 1;
    const signal = count > 2 ? "SIGKILL" : received;
    if (!isDetached || !signalGroup(child, signal)) child.kill(signal);
  };
  const interrupt = isDetached ? forward : () => undefined;
  process.on("SIGINT", interrupt).on("SIGTERM", forward);
  return () => {
    process.off("SIGINT", interrupt).off("SIGTERM", forward);
  };
}

/**
 * Signals the command's process group as a terminal would, which reaches Pulumi behind a wrapper script, too. Its plugins have
 * their own groups. False if there is no such group.
 */
function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals): boolean {
  return pid !== undefined && tryOrUndefined(() => process.kill(-pid, signal)) === true;
}
