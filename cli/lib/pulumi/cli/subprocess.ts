import { spawn } from "node:child_process";
import { once } from "node:events";
import { createWriteStream } from "node:fs";
import { createInterface } from "node:readline/promises";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { errorText } from "../../util/errors";
import type { Place } from "./runner";

/** Runs commands in a folder. The signal ends the running command. */
export class Shell {
  constructor(
    private readonly place: Place,
    private readonly signal?: AbortSignal,
  ) {}

  /** The same shell with further environment variables. */
  withVariables(variables: NodeJS.ProcessEnv): Shell {
    return new Shell({ ...this.place, env: { ...this.place.env, ...variables } }, this.signal);
  }

  /** Returns what a command prints. */
  async output(command: string, ...args: readonly string[]): Promise<string> {
    return (await this.run(command, args, "", text)).trim();
  }

  /** Runs a command, and hands over each line that it prints at once. */
  async follow(
    line: (text: string) => void,
    command: string,
    ...args: readonly string[]
  ): Promise<void> {
    await this.run(command, args, "", (stdout) => linesOf(stdout, line), line);
  }

  /** Compresses what a command prints into a file. It passes in pieces, so its size doesn't matter. */
  async save(file: string, command: string, args: readonly string[], input = ""): Promise<void> {
    await this.run(command, args, input, async (stdout) => {
      try {
        await pipeline(stdout, createGzip(), createWriteStream(file));
      } catch (error) {
        throw new Error(`${file} can't be written: ${errorText(error)}`, { cause: error });
      }
    });
  }

  private async run<T>(
    command: string,
    args: readonly string[],
    input: string,
    read: (stdout: Readable) => Promise<T>,
    line: (text: string) => void = () => undefined,
  ): Promise<T> {
    const { folder: cwd, env } = this.place;
    const child = spawn(command, args, { cwd, env, signal: this.signal });
    // A command may end before it has read everything.
    child.stdin.on("error", () => undefined).end(input);
    const [closed, printed, errors] = await Promise.allSettled([
      once(child, "close"),
      read(child.stdout),
      linesOf(child.stderr, line),
    ]);
    if (closed.status === "rejected") throw startError(command, closed.reason);
    if (printed.status === "rejected") throw printed.reason;
    if (child.exitCode === 0) return printed.value;
    const last = errors.status === "fulfilled" ? errors.value : [];
    const reason = last.join("\n") || `exit code ${String(child.exitCode)}`;
    throw new Error(`${command} ${args[0] ?? ""} fails: ${reason}`);
  }
}

/** Hands over each line of a stream, and returns the last ones that aren't empty. */
async function linesOf(stream: Readable, line: (text: string) => void): Promise<string[]> {
  const last: string[] = [];
  for await (const one of createInterface({ input: stream })) {
    line(one);
    if (one.trim() === "") continue;
    last.push(one);
    if (last.length > 10) last.shift();
  }
  return last;
}

function startError(command: string, error: unknown): unknown {
  const isMissing = error instanceof Error && "code" in error && error.code === "ENOENT";
  return isMissing ? new Error(`There is no ${command} command on PATH; install it.`) : error;
}
