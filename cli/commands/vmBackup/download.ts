import { createHash } from "node:crypto";
import { createReadStream, createWriteStream, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { parseChecksum } from "../../lib/frontend/output";
import { ignoreLostConnection } from "../../lib/kubernetes/responses";
import { TextSink } from "../../lib/kubernetes/streams";
import { UsageError } from "../../lib/util/errors";
import { formatMebibytes } from "../../lib/util/format";
import { withHeartbeat } from "../../lib/util/timeouts";
import type { OutputStreams, VmBackupClient } from "./client";

const maxAttempts = 5;

/** Restores a file from a VM backup, and writes it to stdout only once it is verified. Returns the exit code. */
export async function restoreFile(
  client: Pick<VmBackupClient, "run">,
  args: readonly string[],
  { output, errors }: OutputStreams,
  pause: () => Promise<void>,
): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), "vm-backup-"));
  const file = join(directory, "file");
  try {
    for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
      const stderr = new TextSink((text) => void errors.write(text));
      const code = await writeDownload(file, "w", "Set TMPDIR to another directory.", (stream) =>
        client.run(["file", ...args], stream, stderr),
      ).catch(ignoreLostConnection);
      if (code !== undefined && code !== 0) return code;
      if (code === 0 && (await verifyDownload(file, stderr.text))) {
        await pipeline(createReadStream(file), output, { end: false });
        return 0;
      }
      errors.write("The connection was lost before the end of the file. Retrying.\n");
      await pause();
    }
    throw new UsageError("DownloadIncomplete", "The file is incomplete. Run the command again.");
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Verifies a file against the size and checksum on the sender's stderr. */
export async function verifyDownload(file: string, stderr: string): Promise<boolean> {
  const expected = parseChecksum(stderr);
  if (statSync(file).size !== expected?.bytes) return false;
  const hash = createHash("sha256");
  await pipeline(createReadStream(file), hash);
  return hash.digest("hex") === expected.sha256;
}

/** Bytes to buffer before a slow disk pauses the download. */
const bufferBytes = 16 << 20;

/** Opens a file and passes its stream to `write`. If writing fails, as on a full disk, the error includes `hint`. */
export async function writeDownload<T>(
  path: string,
  flags: "a" | "w",
  hint: string,
  write: (file: Writable) => Promise<T>,
): Promise<T> {
  const file = createWriteStream(path, { flags, highWaterMark: bufferBytes });
  let writeError: Error | undefined;
  file.on("error", (error) => (writeError = error));
  const closed = new Promise<void>((resolve) => file.on("close", resolve));
  const written = write(file);
  // Don't wait for `write` after a write error: the front-end keeps sending.
  await Promise.race([written.catch(() => undefined), closed]);
  file.end();
  await closed;
  if (writeError) throw new UsageError("WriteFailed", `${writeError.message}. ${hint}`);
  return written;
}

/** Total and received bytes of one disk. */
interface Transfer {
  readonly disk: { readonly bytes: number };
  readonly size: number;
}

const intervalSeconds = 10;

/** Periodically prints the combined progress of several downloads. */
export class DownloadProgress {
  private readonly startTime = performance.now();
  private readonly initialBytes: number;

  constructor(
    private readonly transfers: readonly Transfer[],
    private readonly onOutput: (text: string) => void,
  ) {
    this.initialBytes = this.getReceivedBytes();
  }

  /** Prints progress until `task` settles. */
  track<Result>(task: Promise<Result>): Promise<Result> {
    const report = (): void => {
      this.onOutput(this.format(performance.now()));
    };
    return withHeartbeat(task, report, intervalSeconds);
  }

  /** Formats the progress at `now`, in milliseconds. */
  format(now: number): string {
    const total = this.transfers.reduce((sum, { disk }) => sum + disk.bytes, 0);
    const received = Math.min(this.getReceivedBytes(), total);
    const share = `${Math.floor((100 * received) / Math.max(total, 1))}% of ${formatMebibytes(total)}`;
    const speed = (received - this.initialBytes) / (now - this.startTime);
    if (speed <= 0) return `${share}\n`;
    const minutes = Math.ceil((total - received) / speed / 60_000);
    return `${share}, about ${minutes} min left\n`;
  }

  private getReceivedBytes(): number {
    return this.transfers.reduce((sum, { size }) => sum + size, 0);
  }
}
