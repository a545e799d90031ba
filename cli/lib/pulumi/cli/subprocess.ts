import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline/promises";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { packageRoot } from "../../../../components/util";
import { getErrorMessage } from "../../util/errors";

/** The working directory and environment of a subprocess. */
export interface ExecOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

/** The exit code and captured output of a subprocess. */
export interface ProcessResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A subprocess exited with an error. `reason` is the end of its stderr, or its exit code. */
export class SubprocessError extends Error {
  constructor(
    command: string,
    readonly reason: string,
  ) {
    super(`${command} failed: ${reason}`);
  }
}

/** Returns why a subprocess failed, without its command line. */
export function getFailureReason(error: unknown): string {
  return error instanceof SubprocessError ? error.reason : getErrorMessage(error);
}

/** Runs subprocesses with a fixed working directory and environment. The abort signal kills the running subprocess. */
export class ProcessRunner {
  constructor(
    private readonly execOptions: Partial<ExecOptions>,
    private readonly signal?: AbortSignal,
  ) {}

  /** Returns a copy with additional environment variables. */
  withVariables(variables: NodeJS.ProcessEnv): ProcessRunner {
    const { cwd, env = process.env } = this.execOptions;
    return new ProcessRunner({ cwd, env: { ...env, ...variables } }, this.signal);
  }

  /** Runs a command and returns its trimmed stdout. */
  async output(command: string, ...args: readonly string[]): Promise<string> {
    return (await this.run(command, args, "", text)).trim();
  }

  /** Runs a command and returns its output with any exit code. Rejects if it can't start, or is killed. */
  capture(command: string, args: readonly string[], input = ""): Promise<ProcessResult> {
    const options = { ...this.execOptions, signal: this.signal, maxBuffer: Infinity };
    return new Promise((resolve, reject) => {
      const child = execFile(command, args, options, (error: Error | null, stdout, stderr) => {
        const code = error !== null && "code" in error ? error.code : undefined;
        if (error !== null && typeof code !== "number") reject(error);
        else resolve({ code: Number(code ?? 0), stdout, stderr });
      });
      child.stdin?.on("error", () => undefined).end(input);
    });
  }

  /** Runs a command and passes each line of stdout and stderr to `onLine` as it arrives. */
  async follow(
    onLine: (text: string) => void,
    command: string,
    ...args: readonly string[]
  ): Promise<void> {
    await this.run(command, args, "", (stdout) => readLines(stdout, onLine), onLine);
  }

  /** Streams a command's stdout into a gzip file. */
  async save(file: string, command: string, args: readonly string[], input = ""): Promise<void> {
    await this.run(command, args, input, async (stdout) => {
      try {
        await pipeline(stdout, createGzip(), createWriteStream(file));
      } catch (error) {
        throw new Error(`Failed to write ${file}: ${getErrorMessage(error)}`, { cause: error });
      }
    });
  }

  private async run<T>(
    command: string,
    args: readonly string[],
    input: string,
    read: (stdout: Readable) => Promise<T>,
    onLine: (text: string) => void = () => undefined,
  ): Promise<T> {
    const { cwd, env } = this.execOptions;
    const child = spawn(command, args, { cwd, env, signal: this.signal });
    // Ignore EPIPE: a command may exit before it reads its input.
    child.stdin.on("error", () => undefined).end(input);
    const [closed, output, errors] = await Promise.allSettled([
      once(child, "close"),
      read(child.stdout),
      readLines(child.stderr, onLine),
    ]);
    if (closed.status === "rejected") throw toSpawnError(command, closed.reason);
    if (output.status === "rejected") throw output.reason;
    if (child.exitCode === 0) return output.value;
    const last = errors.status === "fulfilled" ? errors.value : [];
    const reason = last.join("\n") || `exit code ${String(child.exitCode)}`;
    throw new SubprocessError(`${command} ${args[0] ?? ""}`, reason);
  }
}

/** Passes each line of a stream to `onLine`, and returns the last 10 non-empty lines. */
async function readLines(stream: Readable, onLine: (text: string) => void): Promise<string[]> {
  const last: string[] = [];
  for await (const line of createInterface({ input: stream })) {
    onLine(line);
    if (line.trim() === "") continue;
    last.push(line);
    if (last.length > 10) last.shift();
  }
  return last;
}

export function isNotOnPath(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "ENOENT";
}

function toSpawnError(command: string, error: unknown): unknown {
  return isNotOnPath(error)
    ? new Error(`There is no ${command} command on PATH. Install it.`)
    : error;
}

/** Returns the arguments with which Node.js runs another command of this CLI. */
export function buildCliArguments(...args: readonly string[]): string[] {
  return [join(packageRoot(), "bin/cli/main.js"), ...args];
}

/** Returns true if a process with this ID exists on this host. */
export function isProcessAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process exists and belongs to another user.
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}
