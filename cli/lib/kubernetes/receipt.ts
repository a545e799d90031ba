import type { Writable } from "node:stream";
import { MarkerFilter } from "./markerFilter";
import { ConnectionLostError } from "./responses";

const receipt = "command-succeeded";

/**
 * Runs a command through `run`, and returns 0 only if the container confirms on stderr that the command has succeeded.
 * The API server also reports success if it loses its connection to the container, even before the command has started.
 */
export async function runWithReceipt(
  command: readonly string[],
  stderr: Writable,
  run: (command: readonly string[], stderr: Writable) => Promise<number>,
): Promise<number> {
  const filter = new MarkerFilter(receipt, stderr);
  // `exec` bypasses the shell's built-in commands.
  const script = `(exec "$@") && printf '\\0${receipt}' >&2`;
  const code = await run(["sh", "-c", script, "sh", ...command], filter);
  if (code === 0 && !filter.hasSeenMarker) throw new ConnectionLostError();
  return code;
}
