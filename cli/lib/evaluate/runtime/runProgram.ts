import { spawn } from "node:child_process";
import { Readable } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { deserialize } from "node:v8";
import { Failure } from "../../util/errors";
import { limits } from "../../util/inputLimits";
import type { Findings, Site } from "../monitor/mockMonitor";
import type { Command } from "./languages";

/** End of a program. */
export interface Ending {
  readonly code: number;
  /** Its error output. */
  readonly errorOutput: string;
  /** What it declared; undefined if it crashed, or if the monitor is elsewhere. */
  readonly findings?: Findings | undefined;
}

/** File descriptor to which a program with the monitor in its own process writes its findings at the end. */
export const findingsStream = 4;

/** Runs a program to its end. Its standard output goes to the file descriptor `output`. */
export function run(
  { file, args, env, hasMonitor }: Command,
  site: Site,
  output: number,
): Promise<Ending> {
  const begun = performance.now();
  const child = spawn(file, [...args], {
    cwd: site.folder,
    env,
    stdio: ["ignore", output, "pipe", ...(hasMonitor ? ["ipc" as const, "pipe" as const] : [])],
    serialization: "advanced",
    timeout: limits.program * 60_000,
  });
  const stop = (): void => {
    child.kill();
  };
  process.once("exit", stop);
  let errorOutput = "";
  child.stderr?.on("data", (part: Buffer) => {
    if (errorOutput.length < limits.errorOutput) errorOutput += part.toString();
  });
  const found: Buffer[] = [];
  const stream = child.stdio[findingsStream];
  if (stream instanceof Readable) stream.on("data", (part: Buffer) => found.push(part));
  // The program may have ended.
  if (hasMonitor) child.send(site, () => undefined);
  return new Promise((resolve, reject) => {
    child.once("error", (error) => {
      const isMissing = "code" in error && error.code === "ENOENT";
      reject(isMissing ? missing(file) : error);
    });
    child.once("close", (code) => {
      process.off("exit", stop);
      if (performance.now() - begun >= limits.program * 60_000) {
        errorOutput = `The program didn't end within ${limits.program} minutes.`;
      }
      resolve({ code: code ?? 1, errorOutput, findings: findingsIn(Buffer.concat(found)) });
    });
  });
}

function findingsIn(bytes: Buffer): Findings | undefined {
  return bytes.length === 0 ? undefined : (deserialize(bytes) as Findings);
}

function missing(file: string): Failure {
  return new Failure(
    `The program needs ${file}, which isn't installed; install it, or put it on PATH.`,
  );
}

// A line of a trace, as Node, Java and .NET write it. A message may have lines that begin with "at", too.
const frame =
  /^\s+at (?:.+:\d+:\d+\)?|.+ \((?:<anonymous>|native|index \d+)\)|[\w.$<>[\]`/]+\(.*\)(?: in .+:line \d+)?)$/;

/** The message of an error, without its stack trace. */
export function reasonIn(text: string, traces: boolean): string {
  const plain = stripVTControlCharacters(text).trim();
  if (traces) return plain;
  const lines = plain.split(/\r?\n/);
  const end = lines.findIndex((line) => frame.test(line));
  const message = lines
    .slice(0, end < 0 ? undefined : end)
    .join("\n")
    .replace(/^Running program .* failed with an unhandled exception:\s*/, "")
    .replace(/^(?:Uncaught )?\[?[A-Za-z.$]*(?:Error|Exception): /, "");
  const [first = ""] = message.split("\n");
  if (first.startsWith("Cannot find module")) return first;
  return first.startsWith('Unknown file extension ".ts"') ? `${first}; ${hint}` : message;
}

const hint =
  "name a loader in Pulumi.yaml (runtime.options.nodeargs: --import=tsx), or compile the program and name the result with --program.";
