import { readFileSync, statSync } from "node:fs";
import { Failure } from "./errors";

/** Limits of what comes from outside, above what people have. docs/reference/limitations.md lists them. */
export const limits = {
  /** Bytes of a project's or stack's file. */
  settingsFile: 1 << 20,
  /** Bytes of the settings that a program gets: Linux takes no longer variable. */
  settings: 128 * 1024 - 100,
  /** Bytes of a registry's or platform's answer. */
  answer: 16 << 20,
  /** Seconds for that answer. */
  seconds: 60,
  /** Objects of a kind that are read from a cluster, and those in each answer. */
  objects: 50_000,
  page: 1000,
  /** Bytes that are kept of a program's errors. */
  errorOutput: 1 << 20,
  /** Minutes for a program. */
  program: 30,
  /** Stacks that are compared at once. */
  stacks: 100,
} as const;

/** A number of bytes as a limit has it. */
export function limitText(bytes: number): string {
  return bytes >= 1 << 20 ? `${Math.ceil(bytes / 2 ** 20)} MiB` : `${Math.ceil(bytes / 1024)} KiB`;
}

/** Reads a file unless it is too large. */
export function readSettingsFile(file: string): Buffer {
  const found = statSync(file);
  if (!found.isFile()) throw new Failure("This isn't a file; write the settings into one.");
  if (found.size > limits.settingsFile) {
    throw new Failure(
      `The file has ${limitText(found.size)}, and at most ${limitText(limits.settingsFile)} are read; move what is long into the program.`,
    );
  }
  return readFileSync(file);
}

/** Throws if references make more of a YAML file than its text shows. */
export function checkReferences(content: unknown): void {
  const waiting = [content];
  for (let count = 0; waiting.length > 0; count += 1) {
    if (count > limits.settingsFile) {
      throw new Failure("Its references repeat too much; write out what is meant.");
    }
    const value = waiting.pop();
    if (typeof value === "object" && value !== null) {
      const members: readonly unknown[] = Object.values(value);
      // A long list is too much for the arguments of one call.
      for (const member of members) waiting.push(member);
    }
  }
}

/** The JSON of an answer unless it is too long. */
export async function jsonOf(answer: Response): Promise<unknown> {
  const parts: Uint8Array[] = [];
  let length = 0;
  const body: AsyncIterable<Uint8Array> | readonly Uint8Array[] = answer.body ?? [];
  for await (const part of body) {
    length += part.byteLength;
    if (length > limits.answer) {
      throw new Failure(
        `${new URL(answer.url).host} answers with more than ${limitText(limits.answer)}; see whether that is the right address.`,
      );
    }
    parts.push(part);
  }
  return JSON.parse(Buffer.concat(parts).toString());
}
