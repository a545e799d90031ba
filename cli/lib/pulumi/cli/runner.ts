import { type ChildProcess, spawn, type StdioOptions } from "node:child_process";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { EngineEvent } from "@pulumi/pulumi/automation";
import { compareVersions } from "../../../../components/util";
import { warn } from "../../terminal/output";
import { getErrorMessage, tryOrUndefined } from "../../util/errors";
import { parseShape, type Shape } from "../../util/shape";
import { EventLogReader } from "./eventLog";
import { findPulumi } from "./executable";
import { findValue, parseCommandLine } from "./flags";
import { type ExecOptions, isNotOnPath, type ProcessResult, ProcessRunner } from "./subprocess";

export type { ExecOptions, ProcessResult };

/** Runs the Pulumi CLI. */
export interface PulumiCli {
  /** Runs a command non-interactively and captures its output. `input` is written to stdin. */
  query(args: readonly string[], execOptions: ExecOptions, input?: string): Promise<ProcessResult>;
  /** Runs a command in the foreground, and returns its exit code. */
  run(args: readonly string[], execOptions: ExecOptions): Promise<number>;
  /** Runs a preview or an update, and streams its engine events. */
  observe(
    args: readonly string[],
    execOptions: ExecOptions,
    options: ObserveOptions,
  ): Promise<ObserveResult>;
}

export interface ObserveOptions {
  readonly onEvent?: (event: EngineEvent) => void;
  /** Captures Pulumi's output in the result instead of showing it. */
  readonly captureOutput?: boolean;
}

export interface ObserveResult {
  readonly code: number;
  /** Pulumi's output with `captureOutput`, and "" otherwise. */
  readonly output: string;
}

/** The `pulumi` command on PATH: an installed CLI if there is one, otherwise that of the npm package `pulumi`. */
export const pulumi: PulumiCli = {
  query: async (args, execOptions, input) => {
    await ensureDownloaded(execOptions);
    return query(args, execOptions, input);
  },

  run: async (args, execOptions) => {
    await ensureDownloaded(execOptions);
    return (await run(args, execOptions)).code;
  },

  observe: async (args, { cwd, env }, { onEvent = () => undefined, ...options }) => {
    await ensureDownloaded({ cwd, env });
    const tempDir = mkdtempSync(join(tmpdir(), "opennebula-events-"));
    const userLog = findValue(parseCommandLine(args).flags, "--event-log");
    const log = userLog ?? join(tempDir, "events");
    const file = resolve(cwd, log);
    // Remove the events of a previous run, which would be read before Pulumi truncates the file.
    rmSync(file, { force: true });
    const events = new EventLogReader(file, onEvent);
    const timer = setInterval(() => {
      events.read();
    }, 200);
    try {
      // PULUMI_DEBUG_COMMANDS enables the --event-log flag. Pulumi's Automation API sets it for the same reason.
      const execOptions = { cwd, env: { ...env, PULUMI_DEBUG_COMMANDS: "true" } };
      const argv = userLog === undefined ? [...args, "--event-log", log] : args;
      const result = await (options.captureOutput === true
        ? runHidden(argv, execOptions, join(tempDir, "output"))
        : run(argv, execOptions));
      events.read();
      return result;
    } finally {
      clearInterval(timer);
      rmSync(tempDir, { recursive: true, force: true });
    }
  },
};

/** Downloads of the Pulumi CLI, keyed by PATH value. The npm package `pulumi` downloads the CLI on its first call. */
const downloads = new Map<string | undefined, Promise<unknown>>();

/** Downloads the Pulumi CLI once, if necessary. Concurrent downloads would silently overwrite each other's files. */
function ensureDownloaded(execOptions: ExecOptions): Promise<unknown> {
  const path = execOptions.env["PATH"];
  const download =
    downloads.get(path) ??
    (findPulumi(execOptions.env).needsDownload ? downloadPulumi(execOptions) : Promise.resolve());
  downloads.set(path, download);
  return download;
}

function downloadPulumi(execOptions: ExecOptions): Promise<unknown> {
  warn(
    "Pulumi isn't installed. Downloading it once, which can take minutes on a slow connection.\n",
  );
  // If the download fails, the next Pulumi command reports the error.
  return query(["version"], execOptions).catch(() => undefined);
}

function query(
  args: readonly string[],
  execOptions: ExecOptions,
  input?: string,
): Promise<ProcessResult> {
  const { file, env } = findPulumi(execOptions.env);
  return new ProcessRunner({ cwd: execOptions.cwd, env })
    .capture(file, [...args, "--non-interactive"], input)
    .catch((error: unknown) => Promise.reject(toSpawnError(error)));
}

async function run(args: readonly string[], execOptions: ExecOptions): Promise<ObserveResult> {
  const code = await start(args, execOptions, ["inherit", "inherit", "inherit"]).code;
  return { code, output: "" };
}

/**
 * Runs Pulumi with its output in a file instead of a pipe, so that it finishes even if this process or its terminal is
 * killed.
 */
async function runHidden(
  args: readonly string[],
  execOptions: ExecOptions,
  file: string,
): Promise<ObserveResult> {
  const output = openSync(file, "w");
  try {
    const code = await start(args, execOptions, ["inherit", output, output], true).code;
    return { code, output: readFileSync(file, "utf8") };
  } finally {
    closeSync(output);
  }
}

function start(
  args: readonly string[],
  execOptions: ExecOptions,
  stdio: StdioOptions,
  detached = false,
): { readonly child: ChildProcess; readonly code: Promise<number> } {
  const { file, env } = findPulumi(execOptions.env);
  // In its own process group, Pulumi gets each signal exactly once, whether from the terminal or from another process.
  const options = { cwd: execOptions.cwd, env, stdio, detached };
  const child = spawn(file, args, options);
  const release = forwardSignals(child, detached);
  const code = new Promise<number>((resolve, reject) => {
    child.on("error", (error) => {
      reject(toSpawnError(error));
    });
    child.on("close", (exitCode) => {
      resolve(exitCode ?? 1);
    });
  });
  return { child, code: code.finally(release) };
}

const installUrl = "https://www.pulumi.com/docs/install/";

/** Pulumi isn't installed, can't be started, or is too old. */
export class PulumiUnavailableError extends Error {
  constructor(
    reason: string,
    hint = `install Pulumi (${installUrl}), or run npm install pulumi here: that package downloads it`,
  ) {
    super(`${reason}; ${hint}.`);
  }
}

/** Returns the Pulumi CLI version. Throws if it doesn't satisfy `required`, such as ">=3.248.0". */
export async function checkPulumiVersion(
  pulumi: PulumiCli,
  execOptions: ExecOptions,
  required: string | undefined,
): Promise<string> {
  const result = await pulumi.query(["version"], execOptions);
  const version = /^v?([0-9]+\.[0-9]+\.[0-9]+)/m.exec(result.stdout)?.[1];
  if (result.code !== 0 || version === undefined) throw toPulumiError(result);
  const minimum = /^>=\s*([0-9]+\.[0-9]+\.[0-9]+)$/.exec(required ?? "")?.[1] ?? "0.0.0";
  if (compareVersions(version, minimum) >= 0) return version;
  throw new PulumiUnavailableError(
    `Pulumi ${version} is older than ${minimum}, which Pulumi.yaml requires`,
    `upgrade it (${installUrl}), or remove it from PATH to use the npm package pulumi`,
  );
}

function toSpawnError(error: unknown): Error {
  const reason = isNotOnPath(error) ? "there is no pulumi command on PATH" : getErrorMessage(error);
  return new PulumiUnavailableError(reason);
}

/** Converts a failed command's result to an error with Pulumi's message. */
export function toPulumiError({ stderr, stdout, code }: ProcessResult): Error {
  // If the npm package `pulumi` fails to download the CLI, its message starts with "pulumi:" instead of "error:".
  const download = /^pulumi: (.+)$/m.exec(stderr)?.[1];
  if (download !== undefined) {
    return new PulumiUnavailableError(
      `Pulumi isn't installed, and can't be downloaded (${download})`,
      `connect to the internet, or install Pulumi (${installUrl})`,
    );
  }
  const reason = stderr.trim() || stdout.trim() || `exit code ${code}`;
  return new Error(`Pulumi failed: ${reason.replace(/^error: /m, "").replace(/\.$/, "")}.`);
}

/** Parses and validates the JSON document that a command, such as "stack export", printed. */
export function parseJsonOutput<T>(shape: Shape<T>, { stdout }: ProcessResult, command: string): T {
  // Skip to the JSON, because the npm package `pulumi` prints download progress before the command's output.
  const text = stdout.slice(Math.max(0, stdout.search(/^[[{]/m)));
  return parseShape(shape, text, `the output of Pulumi's \`${command}\` command`);
}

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
  // Forward a signal before other listeners run, because they may exit.
  process.prependListener("SIGINT", interrupt).prependListener("SIGTERM", forward);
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
