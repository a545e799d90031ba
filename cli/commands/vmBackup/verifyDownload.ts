import { createHash } from "node:crypto";
import { createReadStream, createWriteStream, statSync } from "node:fs";
import type { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { Failure } from "../../lib/util/errors";

const announcement = /^sending (?<bytes>\d+) bytes with the SHA-256 (?<sum>[0-9a-f]{64})$/m;

/** True if a file has arrived as the front-end has announced it on stderr. Images of former releases announce nothing. */
export async function hasArrived(file: string, told: string): Promise<boolean> {
  const { bytes, sum } = announcement.exec(told)?.groups ?? {};
  if (sum === undefined) return true;
  if (statSync(file).size !== Number(bytes)) return false;
  const hash = createHash("sha256");
  await pipeline(createReadStream(file), hash);
  return hash.digest("hex") === sum;
}

/** Bytes that may wait for the disk before the network has to. */
const buffer = 16 << 20;

/** Has a file written, from its beginning or its end on. If the disk is full, `advice` says what to do. */
export async function fill<T>(
  path: string,
  flags: "a" | "w",
  advice: string,
  write: (file: Writable) => Promise<T>,
): Promise<T> {
  const file = createWriteStream(path, { flags, highWaterMark: buffer });
  let full: Failure | undefined;
  file.on("error", ({ message }) => (full = new Failure(`${message}; ${advice}`)));
  const closed = new Promise<void>((resolve) => file.on("close", resolve));
  const written = write(file);
  // A front-end goes on sending to a full disk.
  await Promise.race([written.catch(() => undefined), closed]);
  file.end();
  await closed;
  if (full) throw full;
  return written;
}
