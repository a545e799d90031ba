import { Writable } from "node:stream";
import { ApiError } from "./responses";

/** The connection to a command ended early, so its result is unknown. */
export class ConnectionLostError extends ApiError {
  constructor() {
    super(0, "the connection to the pod was lost. Run the command again.");
  }
}

/** Maps a lost connection to undefined, and rethrows all other errors. */
export function ignoreLostConnection(error: unknown): undefined {
  if (!(error instanceof ConnectionLostError)) throw error;
}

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

/** Copies a command's stderr synchronously to `output`, except for a marker: a NUL character followed by `name`. */
export class MarkerFilter extends Writable {
  hasSeenMarker = false;
  private readonly marker: Buffer;
  private rest: Buffer = Buffer.alloc(0);

  constructor(
    name: string,
    private readonly output: Writable,
    private readonly onMarker?: () => void,
  ) {
    super();
    this.marker = Buffer.from(`\0${name}`);
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    const { marker } = this;
    let data = Buffer.concat([this.rest, chunk]);
    const index = data.indexOf(marker);
    if (index >= 0) {
      this.hasSeenMarker = true;
      this.onMarker?.();
      data = Buffer.concat([data.subarray(0, index), data.subarray(index + marker.length)]);
    }
    // The marker may be split across chunks.
    const tail = data.subarray(Math.max(data.lastIndexOf(0), 0));
    const end = data.length - (marker.subarray(0, tail.length).equals(tail) ? tail.length : 0);
    if (end > 0) this.output.write(data.subarray(0, end));
    this.rest = data.subarray(end);
    done();
  }

  override _final(done: () => void): void {
    if (this.rest.length > 0 && this.output.writable) this.output.write(this.rest);
    done();
  }
}
