import { readFileSync, statSync } from "node:fs";
import { UsageError } from "./errors";
import { formatSizeLimit } from "./format";

/** Limits on external input, set well above realistic use. docs/reference/limitations.md lists them. */
export const limits = {
  /** Size of a project or stack configuration file, in bytes. */
  settingsFile: 1 << 20,
  /** Size of the configuration passed to a program, in bytes. Linux limits the length of an environment variable. */
  settings: 128 * 1024 - 100,
  /** Size of a response from a registry or Git platform, in bytes. */
  responseBytes: 16 << 20,
  /** Timeout of a request to a registry or Git platform, in seconds. */
  seconds: 60,
  /** Number of objects of one kind that are listed from a cluster, in total and per page. */
  objects: 50_000,
  page: 1000,
  /** Bytes of a program's stderr that are kept. */
  errorOutput: 1 << 20,
  /** Size of a file that is copied for a program in a compiled language, in bytes. Larger files are linked. */
  copiedFile: 16 << 20,
  /** Number and total size of the files in such a copy. */
  copiedFiles: 100_000,
  copiedBytes: 1 << 30,
  /** Run time of a program, in minutes. */
  programMinutes: 30,
  /** Number of stacks in one comparison. */
  stacks: 100,
} as const;

/** Reads a configuration file. Throws if it is too large or not a regular file. */
export function readSettingsFile(file: string): Buffer {
  const stats = statSync(file);
  if (!stats.isFile()) throw new UsageError("NotAFile", "This path isn't a regular file.");
  if (stats.size > limits.settingsFile) {
    throw new UsageError(
      "FileTooLarge",
      `The file is ${formatSizeLimit(stats.size)}, but the limit is ${formatSizeLimit(limits.settingsFile)}. Move long values into the program.`,
    );
  }
  return readFileSync(file);
}

/** Throws if YAML aliases expand to too many nodes (a "billion laughs" document) or form a cycle. */
export function checkAliasExpansion(content: unknown): void {
  const pending = [content];
  for (let count = 0; pending.length > 0; count += 1) {
    if (count > limits.settingsFile) {
      throw new UsageError(
        "AliasLimitExceeded",
        "Its aliases expand too far. Write the values out.",
      );
    }
    const value = pending.pop();
    if (typeof value === "object" && value !== null) {
      const members: readonly unknown[] = Object.values(value);
      // Push the items one by one, because `push(...members)` would exceed the argument limit for long lists.
      for (const member of members) pending.push(member);
    }
  }
}

/** Parses a JSON response. Throws if the body exceeds the size limit. */
export async function readJsonResponse(response: {
  readonly url: string;
  readonly body: AsyncIterable<Uint8Array> | null;
}): Promise<unknown> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  const body: AsyncIterable<Uint8Array> | readonly Uint8Array[] = response.body ?? [];
  for await (const chunk of body) {
    length += chunk.byteLength;
    if (length > limits.responseBytes) {
      throw new UsageError(
        "ResponseTooLarge",
        `The response from ${new URL(response.url).host} exceeds ${formatSizeLimit(limits.responseBytes)}. Check that the address is correct.`,
      );
    }
    chunks.push(chunk);
  }
  return JSON.parse(Buffer.concat(chunks).toString());
}
