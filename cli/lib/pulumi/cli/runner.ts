import {
  type ChildProcess,
  execFile,
  type ExecFileException,
  spawn,
  type StdioOptions,
} from "node:child_process";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { EngineEvent } from "@pulumi/pulumi/automation";
import { comparedVersions } from "../../../../components/util";
import { warn } from "../../terminal/output";
import type { Json } from "../../util/json";
import { EventLog } from "./eventLog";
import { findPulumi } from "./executable";
import { findValue, parseCommandLine } from "./flags";
import { passSignals } from "./forwardSignals";

/** The folder and the environment variables of a command. */
export interface Place {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
}

/** Output of a command, and its exit code. */
export interface Result {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Pulumi's command line. */
export interface Pulumi {
  /** Runs a command without a terminal, and returns what it prints. It reads the `input`, if there is one. */
  ask(args: readonly string[], place: Place, input?: string): Promise<Result>;
  /** Runs a command in the foreground, and returns its exit code. */
  run(args: readonly string[], place: Place): Promise<number>;
  /** The same for a preview or an update, whose events are heard while it runs. */
  observe(args: readonly string[], place: Place, watch: Watch): Promise<Observed>;
}

/** How a preview or an update is watched. */
export interface Watch {
  /** Gets each of the engine's events. */
  readonly hear?: (event: EngineEvent) => void;
  /** Pulumi's own output isn't shown, and the answer has it. */
  readonly isHidden?: boolean;
  /** Changes each row that is shown and doesn't go to a terminal. */
  readonly shown?: ((row: string) => string) | undefined;
}

/** How it ended. */
export interface Observed {
  readonly code: number;
  /** Pulumi's own output, where it was hidden. */
  readonly output: string;
}

/** The command `pulumi` on PATH: an installed one, else that of the npm package `pulumi`. */
export const pulumi: Pulumi = {
  ask: async (args, place, input) => {
    await fetched(place);
    return ask(args, place, input);
  },

  run: async (args, place) => {
    await fetched(place);
    return (await run(args, place)).code;
  },

  observe: async (args, { folder, env }, { hear = () => undefined, ...watch }) => {
    await fetched({ folder, env });
    const scratch = mkdtempSync(join(tmpdir(), "opennebula-events-"));
    const named = findValue(parseCommandLine(args).flags, "--event-log");
    const log = named ?? join(scratch, "events");
    const file = resolve(folder, log);
    // Pulumi begins it anew, and until then it has the events of another run.
    rmSync(file, { force: true });
    const events = new EventLog(file, hear);
    const timer = setInterval(() => {
      events.read();
    }, 200);
    try {
      // Pulumi has the option only with this variable; its own Automation API works the same way.
      const place = { folder, env: { ...env, PULUMI_DEBUG_COMMANDS: "true" } };
      const words = named === undefined ? [...args, "--event-log", log] : args;
      const ended = await (watch.isHidden === true
        ? runHidden(words, place, join(scratch, "output"))
        : run(words, place, watch));
      events.read();
      return ended;
    } finally {
      clearInterval(timer);
      rmSync(scratch, { recursive: true, force: true });
    }
  },
};

/** Where Pulumi isn't installed, the npm package `pulumi` fetches it at its first call. By PATH. */
const fetching = new Map<string | undefined, Promise<unknown>>();

/** Has one call fetch Pulumi if need be. Several at once would write over each other's files, and say nothing. */
function fetched(place: Place): Promise<unknown> {
  const path = place.env["PATH"];
  const begun =
    fetching.get(path) ??
    (findPulumi(place.env).needsDownload ? fetchEngine(place) : Promise.resolve());
  fetching.set(path, begun);
  return begun;
}

function fetchEngine(place: Place): Promise<unknown> {
  warn("Pulumi isn't installed, so npm fetches it, once. On a slow line, that takes minutes.\n");
  // Who needs Pulumi hears of an error.
  return ask(["version"], place).catch(() => undefined);
}

function ask(args: readonly string[], place: Place, input?: string): Promise<Result> {
  const { file, env } = findPulumi(place.env);
  const options = { cwd: place.folder, env, maxBuffer: Infinity };
  return new Promise((resolve, reject) => {
    const words = [...args, "--non-interactive"];
    const child = execFile(file, words, options, (error, stdout, stderr) => {
      if (error === null) resolve({ code: 0, stdout, stderr });
      else if (typeof error.code === "number") resolve({ code: error.code, stdout, stderr });
      else reject(startError(error));
    });
    // A command that fails may end before it has read everything.
    if (input !== undefined) child.stdin?.on("error", () => undefined).end(input);
  });
}

function run(
  args: readonly string[],
  place: Place,
  { shown }: Pick<Watch, "shown"> = {},
): Promise<Observed> {
  const isChanged = shown !== undefined && !process.stdout.isTTY;
  const ended = start(args, place, ["inherit", isChanged ? "pipe" : "inherit", "inherit"]);
  if (ended.child.stdout !== null) {
    createInterface({ input: ended.child.stdout }).on("line", (row) => {
      process.stdout.write(`${shown?.(row) ?? row}\n`);
    });
  }
  return ended.code.then((code) => ({ code, output: "" }));
}

/** Its output goes into a file: then it ends its work also if this process is killed, or its terminal is closed. */
async function runHidden(args: readonly string[], place: Place, file: string): Promise<Observed> {
  const output = openSync(file, "w");
  try {
    const code = await start(args, place, ["inherit", output, output], true).code;
    return { code, output: readFileSync(file, "utf8") };
  } finally {
    closeSync(output);
  }
}

function start(
  args: readonly string[],
  place: Place,
  stdio: StdioOptions,
  isApart = false,
): { readonly child: ChildProcess; readonly code: Promise<number> } {
  const { file, env } = findPulumi(place.env);
  // In a group of its own, it gets each signal once, whether a terminal sends it or another process.
  const options = { cwd: place.folder, env, stdio, detached: isApart };
  const child = spawn(file, args, options);
  const release = passSignals(child, isApart);
  const code = new Promise<number>((resolve, reject) => {
    child.on("error", (error) => {
      reject(startError(error));
    });
    child.on("close", (ended) => {
      resolve(ended ?? 1);
    });
  });
  return { child, code: code.finally(release) };
}

const installation = "https://www.pulumi.com/docs/install/";

/** Pulumi isn't installed, or can't be used. */
export class MissingPulumi extends Error {
  constructor(
    reason: string,
    advice = `install Pulumi (${installation}), or run npm install pulumi here: that package downloads it`,
  ) {
    super(`${reason}; ${advice}.`);
  }
}

/** Pulumi's version. Throws if the project requires a newer one, as in ">=3.248.0". */
export async function engineVersion(
  pulumi: Pulumi,
  place: Place,
  required: string | undefined,
): Promise<string> {
  const result = await pulumi.ask(["version"], place);
  const version = /^v?([0-9]+\.[0-9]+\.[0-9]+)/m.exec(result.stdout)?.[1];
  if (result.code !== 0 || version === undefined) throw failureOf(result);
  const least = /^>=\s*([0-9]+\.[0-9]+\.[0-9]+)$/.exec(required ?? "")?.[1] ?? "0.0.0";
  if (comparedVersions(version, least) >= 0) return version;
  throw new MissingPulumi(
    `Pulumi ${version} is older than ${least}, which Pulumi.yaml requires`,
    `upgrade it (${installation}), or take it off PATH: then the one of the npm package pulumi runs`,
  );
}

function startError({ code, message }: Pick<ExecFileException, "code" | "message">): MissingPulumi {
  return new MissingPulumi(code === "ENOENT" ? "there is no pulumi command on PATH" : message);
}

/** The error of a command that failed, in Pulumi's own words. */
export function failureOf({ stderr, stdout, code }: Result): Error {
  // The npm package `pulumi` writes this, and no "error:", where it can't download Pulumi.
  const download = /^pulumi: (.+)$/m.exec(stderr)?.[1];
  if (download !== undefined) {
    return new MissingPulumi(
      `Pulumi isn't installed, and can't be downloaded (${download})`,
      `connect this machine to the internet, or install Pulumi (${installation})`,
    );
  }
  const said = stderr.trim() || stdout.trim() || `it ended with code ${String(code)}`;
  return new Error(`Pulumi refuses: ${said.replace(/^error: /m, "").replace(/\.$/, "")}.`);
}

/** The JSON document that a command printed. */
export function jsonOf({ stdout }: Result): Json {
  // If the npm package `pulumi` downloads Pulumi, the output of the download comes first.
  return JSON.parse(stdout.slice(Math.max(0, stdout.search(/^[[{]/m)))) as Json;
}
