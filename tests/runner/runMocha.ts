import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { projectRoot } from "../support/projectFiles";
import { createTempDir } from "../support/util/tempDir";
import { cpuTimeVariable, readCpuTimes } from "./cpuTime";
import { type Access, isolateEnvironment } from "./environment";
import type { Level } from "./levels";
import { emptyResults, type ResultsBySpec, sumResults } from "./results";

export interface MochaOptions extends Pick<Level, "name" | "timeoutSeconds" | "jobs"> {
  /** Default: `local`. */
  access?: Access;
  mochaArgs: readonly string[];
  output: "stream" | "buffer";
}

export interface MochaRun {
  results: ResultsBySpec;
  /** Mocha's output, if it was buffered. */
  output: string;
}

const reportsVariable = "OPENNEBULA_TEST_REPORTS";

// These add to .mocharc.json.
function buildArgs(options: MochaOptions, specs: readonly string[], resultsFile: string): string[] {
  const reports = process.env[reportsVariable];
  const reportName = `${options.name.replaceAll(", ", "-")}.xml`;
  return [
    require.resolve("mocha/bin/mocha.js"),
    "--forbid-only",
    `--timeout=${options.timeoutSeconds}s`,
    `--require=${require.resolve("./cpuTime")}`,
    `--reporter=${require.resolve("./reporter")}`,
    `--reporter-option=results=${resultsFile}`,
    ...(reports ? [`--reporter-option=junit=${resolve(reports, reportName)}`] : []),
    ...(options.jobs > 1 && specs.length > 1 ? ["--parallel", `--jobs=${options.jobs}`] : []),
    ...(process.stdout.isTTY ? ["--color"] : []),
    ...options.mochaArgs,
    ...specs,
  ];
}

// Mocha writes no results if it fails to load a spec or is killed, which must not count as success.
function readResults(file: string, name: string, exitCode: number | null): ResultsBySpec {
  const exists = existsSync(file);
  const results = exists ? (JSON.parse(readFileSync(file, "utf8")) as ResultsBySpec) : {};
  if (exists && (exitCode === 0 || sumResults(Object.values(results)).failed > 0)) return results;
  const failures = [`${name}: Mocha exited before the tests finished`];
  return { ...results, [name]: { ...emptyResults, failed: 1, failures } };
}

/** Runs spec files in a new Mocha process. */
export function runMocha(specs: readonly string[], options: MochaOptions): Promise<MochaRun> {
  const directory = createTempDir();
  const resultsFile = join(directory, "results.json");
  const cpuTimeFile = join(directory, "cpu-time");
  const { access = "local" } = options;
  const env = {
    ...isolateEnvironment(process.env, access),
    [cpuTimeVariable]: cpuTimeFile,
    // The runner's own tests start it again, and must not overwrite this run's reports.
    [reportsVariable]: "",
  };
  const chunks: Buffer[] = [];
  return new Promise((finish) => {
    const stream = options.output === "stream" ? "inherit" : "pipe";
    const child = spawn(process.execPath, buildArgs(options, specs, resultsFile), {
      cwd: projectRoot,
      env,
      stdio: ["ignore", stream, stream],
    });
    child.stdout?.on("data", (chunk: Buffer) => chunks.push(chunk));
    child.stderr?.on("data", (chunk: Buffer) => chunks.push(chunk));
    child.on("close", (exitCode) => {
      const results = readResults(resultsFile, options.name, exitCode);
      for (const [spec, seconds] of readCpuTimes(cpuTimeFile)) {
        if (results[spec] !== undefined) results[spec].cpuSeconds += seconds;
      }
      finish({ results, output: Buffer.concat(chunks).toString() });
    });
  });
}

/** Loads spec files without running them, and counts their tests as skipped. */
export async function countTests(
  name: string,
  specs: readonly string[],
  mochaArgs: readonly string[],
): Promise<MochaRun> {
  const run = await runMocha(specs, {
    name: `${name}-skipped`,
    mochaArgs: [...mochaArgs, "--dry-run"],
    output: "buffer",
    timeoutSeconds: 60,
    jobs: 1,
  });
  for (const results of Object.values(run.results)) {
    results.skipped += results.passed;
    results.passed = 0;
  }
  return run;
}
