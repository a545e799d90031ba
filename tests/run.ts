// Entry point of `npm test`: builds the package, runs the test levels side by side, and prints a summary.
import { appendFileSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import type { Access } from "./runner/environment";
import { type Level, parseTestOptions, type TestOptions } from "./runner/levels";
import { listDueShards, startRecord } from "./runner/records";
import {
  emptyResults,
  formatCounts,
  formatTime,
  isSuccess,
  listSlowest,
  type Results,
  type ResultsBySpec,
  sumResults,
} from "./runner/results";
import { countTests, type MochaOptions, runMocha } from "./runner/runMocha";
import { findShardOf } from "./runner/shards";
import { startTimer } from "./runner/timer";
import { shareImage } from "./support/image/testImage";
import { findDockerClient } from "./support/mocha/prerequisites";
import { missingToolsVariable } from "./support/mocha/tools";
import { runCommand } from "./support/util/runCommand";
import { TempDir, createTempDir } from "./support/util/tempDir";

/** Directory with other specs, for the tests of this runner. */
const customDirectory = process.env["OPENNEBULA_TEST_FOLDER"];
const checkout = join(customDirectory ?? __dirname, "..");

/** A level with its spec files. */
interface Suite extends Level {
  specs: readonly string[];
  access: Access;
  skipReason?: string;
}

type Output = MochaOptions["output"];

/** Duration of each step, for the summary. */
const timings: string[] = [];

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function loadSuite(level: Level, root: string, { long, shard }: TestOptions): Suite {
  const directory = join(root, level.name);
  const files = existsSync(directory)
    ? readdirSync(directory, { recursive: true, encoding: "utf8" })
    : [];
  const getRank = (file: string) =>
    shard?.specs.findIndex((prefix) => `${level.name}/${file}`.startsWith(prefix)) ?? 0;
  const specs = files
    .filter((file) => file.endsWith(".spec.ts"))
    .filter((file) => shard === undefined || findShardOf(`${level.name}/${file}`) === shard)
    .sort()
    .sort((a, b) => getRank(a) - getRank(b));
  const slow = (level.slowSpecs ?? [])
    .map((name) => `${name}.spec.ts`)
    .filter((file) => specs.includes(file));
  return {
    ...level,
    // Most long specs need all of a small cluster.
    jobs: long && level.resource === "cluster" ? (shard?.jobs ?? 1) : level.jobs,
    specs: [...new Set([...slow, ...specs])].map((file) => join(directory, file)),
    access: long ? "long" : level.resource === undefined ? "local" : "integration",
  };
}

/** Runs suites in one Mocha process, with the timeout and parallelism of the first. */
async function runTogether(
  suites: readonly Suite[],
  mochaArgs: readonly string[],
  output: Output,
): Promise<ResultsBySpec> {
  const [first] = suites;
  if (first === undefined) return {};
  const name = suites.map((suite) => suite.name).join(", ");
  if (output === "stream") print(`\n== ${name}`);
  const stopTimer = startTimer();
  const specs = suites.flatMap((suite) => suite.specs);
  const run = await runMocha(specs, { ...first, name, mochaArgs, output });
  if (output === "buffer") print(`\n== ${name}\n${run.output}`);
  timings.push(`${name}: ${stopTimer()}`);
  print(`\n== ${timings.at(-1)}`);
  return run.results;
}

async function skipSuite(suite: Suite, mochaArgs: readonly string[]): Promise<ResultsBySpec> {
  const { results, output } = await countTests(suite.name, suite.specs, mochaArgs);
  if (sumResults(Object.values(results)).failed > 0) print(output);
  return results;
}

/** Runs suites one after the other. Prerequisites are checked late, because CI installs some during the run. */
async function runInSequence(
  suites: readonly Suite[],
  mochaArgs: readonly string[],
  output: Output,
): Promise<ResultsBySpec> {
  const results: ResultsBySpec = {};
  for (const suite of suites) {
    suite.skipReason = await suite.findSkipReason?.();
    const run =
      suite.skipReason === undefined
        ? runTogether([suite], mochaArgs, output)
        : skipSuite(suite, mochaArgs);
    Object.assign(results, await run);
  }
  return results;
}

/** Runs the suites that need Docker or a cluster. The cluster has capacity for one level at a time. */
async function runIntegrationSuites(
  suites: readonly Suite[],
  mochaArgs: readonly string[],
  sharesImage: boolean,
): Promise<ResultsBySpec> {
  const stopTimer = startTimer();
  const repository = sharesImage ? await shareImage() : undefined;
  if (sharesImage) timings.push(`image build: ${stopTimer()}`);
  const runs = ["Docker", "cluster"]
    .map((resource) => suites.filter((suite) => suite.resource === resource))
    .filter((queue) => queue.length > 0)
    .map((queue, index) => runInSequence(queue, mochaArgs, index === 0 ? "stream" : "buffer"));
  const results = await Promise.all(runs);
  await repository?.stop();
  return Object.fromEntries(results.flatMap((bySpec) => Object.entries(bySpec)));
}

// Some CLI tests run the compiled package, which must not be stale.
async function build(): Promise<ResultsBySpec> {
  const options = { cwd: join(__dirname, ".."), seconds: 300 };
  const { code, stdout } = await runCommand(process.execPath, ["scripts/build.mjs"], options);
  if (code === 0) return {};
  print(`\n== build\n${stdout}`);
  return { build: { ...emptyResults, failed: 1, failures: ["npm run build"] } };
}

function formatSuite(
  { name, specs, skipReason }: Suite,
  root: string,
  results: ResultsBySpec,
): string {
  if (specs.length === 0) return "has no tests";
  const own = Object.entries(results).filter(
    ([path]) => relative(root, path).split(sep)[0] === name,
  );
  const sum = sumResults(own.map(([, specResults]) => specResults));
  return `${formatCounts(sum)}${skipReason === undefined ? ` in ${formatTime(sum)}` : `: ${skipReason}`}`;
}

function printSummary(suites: readonly Suite[], root: string, results: ResultsBySpec): Results {
  const total = sumResults(Object.values(results));
  print("\n== slowest spec files");
  for (const [path, spec] of listSlowest(results)) {
    print(`${relative(root, path)}: ${formatTime(spec)}`);
  }
  print("\n== durations");
  for (const timing of timings) print(timing);
  const summary = [
    ...suites.map((suite) => `${suite.name.padEnd(10)} ${formatSuite(suite, root, results)}`),
    ...total.failures.map((failure) => `failed: ${failure}`),
    formatCounts(total),
  ].join("\n");
  print(`\n== summary\n${summary}`);
  const jobSummary = process.env["GITHUB_STEP_SUMMARY"];
  if (jobSummary) appendFileSync(jobSummary, `\`\`\`text\n${summary}\n\`\`\`\n`);
  const skipped = suites.flatMap(({ name, skipReason }) =>
    skipReason ? [`${name}: ${skipReason}`] : [],
  );
  if (skipped.length > 0) print(`Didn't run: ${skipped.join("; ")}`);
  return total;
}

function printMissingTools(file: string): void {
  const tools = [...new Set(readFileSync(file, "utf8").split("\n").filter(Boolean))].sort();
  if (tools.length === 0) return;
  print(`Missing tools: ${tools.join(", ")}`);
  print(`To install them on Debian or Ubuntu, run: export PATH="$(.ci/tools):$PATH"`);
}

async function printStatus(): Promise<number> {
  const lines = await listDueShards(checkout);
  print(lines.join("\n") || "Every shard has a current, passing result.");
  return lines.length === 0 ? 0 : 1;
}

async function main(): Promise<number> {
  if (process.argv.includes("--status")) return printStatus();
  process.umask(0o022);
  const missingToolsFile = new TempDir(createTempDir()).write("missing-tools");
  process.env[missingToolsVariable] = missingToolsFile;
  const options = parseTestOptions(process.argv.slice(2));
  const { levels, mochaArgs, long, shard } = options;
  if (shard?.stubs === true) process.env["OPENNEBULA_TEST_REPOSITORY"] = "";
  const root = join(customDirectory ?? __dirname, long ? "long" : "");
  const finishRecord = await startRecord(checkout, options, print);
  const client = await findDockerClient();
  if (client !== undefined) process.env["TEST_DOCKER"] = client;
  const buildResults = customDirectory === undefined ? await build() : {};
  const suites = levels.map((level) => loadSuite(level, root, options));
  const withSpecs = suites.filter(({ specs }) => specs.length > 0);
  const local = withSpecs.filter(({ resource }) => resource === undefined);
  const integration = withSpecs.filter(({ resource }) => resource !== undefined);
  const canIntegrate =
    integration[0] !== undefined && (await integration[0].findSkipReason?.()) === undefined;
  const [localResults, integrationResults] = await Promise.all([
    runTogether(local, mochaArgs, canIntegrate ? "buffer" : "stream"),
    runIntegrationSuites(integration, mochaArgs, canIntegrate && shard?.buildsImage !== true),
  ]);
  const results = { ...buildResults, ...localResults, ...integrationResults };
  const total = printSummary(shard === undefined ? suites : withSpecs, root, results);
  printMissingTools(missingToolsFile);
  await finishRecord?.(total);
  if (shard !== undefined && total.skipped > 0) {
    print("The shard failed, because it skipped tests. Their titles say what is missing.");
    return 1;
  }
  const hasSkippedLevel = suites.some(({ skipReason }) => skipReason !== undefined);
  if (hasSkippedLevel && process.env["OPENNEBULA_TEST_LEVELS"] === "required") {
    print("The run failed, because a required level didn't run. Fix the cause above.");
    return 1;
  }
  return isSuccess(total) ? 0 : 1;
}

main().then(
  (exitCode) => {
    process.exitCode = exitCode;
  },
  (error: unknown) => {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = 1;
  },
);
