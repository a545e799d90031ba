import { createHash } from "node:crypto";
import { createReadStream, createWriteStream, statSync } from "node:fs";
import type { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { parseChecksum } from "../../lib/frontend/parseContainerOutput";
import { UsageError } from "../../lib/util/errors";

/** Verifies a file against the size and checksum on the sender's stderr. Passes if an older image printed neither. */
export async function verifyDownload(file: string, stderr: string): Promise<boolean> {
  const expected = parseChecksum(stderr);
  if (expected === undefined) return true;
  if (statSync(file).size !== expected.bytes) return false;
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
