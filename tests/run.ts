import { existsSync, readdirSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { runAgain } from "./support/again";
import { runCommand } from "./support/command";
import { countTests, runMocha } from "./support/mochaRun";
import { dockerClient } from "./support/needs";
import { beginPeriod } from "./support/period";
import { type Level, testRequest } from "./support/request";
import {
  closingLine,
  emptyTally,
  slowest,
  succeeded,
  sumOf,
  type Tallies,
  type Tally,
  timeOf,
} from "./support/tally";
import { shareImage } from "./support/testImage";

const ownFolder = process.env["OPENNEBULA_TEST_FOLDER"];

/** A level with its spec files. */
interface Part extends Level {
  specs: readonly string[];
  home: boolean;
  /** Why it can't run. */
  missing?: string;
}

/** How long each step of the run took. */
const periods: string[] = [];

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}

function partOf(level: Level, folder: string, long: boolean): Part {
  const own = join(folder, level.name);
  const files = existsSync(own) ? readdirSync(own, { recursive: true, encoding: "utf8" }) : [];
  const first = (level.first ?? []).map((name) => `${name}.spec.ts`);
  const found = files.filter((file) => file.endsWith(".spec.ts")).sort();
  const rest = found.filter((file) => !first.includes(file));
  const specs = [...first.filter((file) => found.includes(file)), ...rest];
  // Long tests build programs in all languages, whose registries are named in the user's home.
  return {
    ...level,
    specs: specs.map((file) => join(own, file)),
    home: long || level.gap !== undefined,
  };
}

/** Runs levels in one process, with the time for a test and the jobs of the first. */
async function run(
  parts: readonly Part[],
  options: readonly string[],
  output: "live" | "kept",
): Promise<Tallies> {
  const specs = parts.flatMap((part) => part.specs);
  const [first] = parts;
  if (first === undefined || specs.length === 0) return {};
  const name = parts.map((part) => part.name).join(", ");
  if (output === "live") say(`\n== ${name}`);
  const end = beginPeriod();
  const done = await runMocha(specs, { ...first, name, options, output });
  if (output === "kept") say(`\n== ${name}\n${done.output}`);
  periods.push(`${name}: ${end()}`);
  say(`\n== ${periods.at(-1)}`);
  return done.tallies;
}

async function skip({ specs }: Part, options: readonly string[]): Promise<Tallies> {
  const { tallies, output } = await countTests(specs, options);
  if (sumOf(Object.values(tallies)).failed > 0) say(output);
  return tallies;
}

/** Runs a level as soon as what it needs is there, which may come while others run. */
async function runReal(
  part: Part,
  options: readonly string[],
  output: "live" | "kept",
): Promise<Tallies> {
  part.missing = await part.gap?.();
  if (part.missing !== undefined) return skip(part, options);
  return run([part], options, output);
}

/** Runs levels one after the other. */
async function runInTurn(
  parts: readonly Part[],
  options: readonly string[],
  output: "live" | "kept",
): Promise<Tallies> {
  const tallies: Tallies = {};
  for (const part of parts) Object.assign(tallies, await runReal(part, options, output));
  return tallies;
}

// The cluster has room for the pods of one level only. The Docker engine is free meanwhile.
async function runAll(
  parts: readonly Part[],
  options: readonly string[],
  withImage: boolean,
): Promise<Tallies> {
  const end = beginPeriod();
  const repository = withImage ? await shareImage() : undefined;
  if (withImage) periods.push(`the image: ${end()}`);
  const [first, ...others] = ["Docker", "cluster"]
    .map((place) => parts.filter(({ on }) => on === place))
    .filter(({ length }) => length > 0);
  const done = await Promise.all([
    runInTurn(first ?? [], options, "live"),
    ...others.map((turn) => runInTurn(turn, options, "kept")),
  ]);
  await repository?.stop();
  return Object.assign({}, ...done) as Tallies;
}

// Tests of the commands run what is compiled, and a stale compilation would be tested silently.
async function build(): Promise<Tallies> {
  const cwd = join(__dirname, "..");
  const args = ["scripts/build.mjs"];
  const { code, stdout } = await runCommand(process.execPath, args, { cwd, seconds: 300 });
  if (code === 0) return {};
  say(`\n== build\n${stdout}`);
  return { build: { ...emptyTally, failed: 1, failures: ["the sources compile"] } };
}

function toldOf({ name, specs, missing }: Part, folder: string, tallies: Tallies): string {
  if (specs.length === 0) return "has no tests";
  const own = Object.entries(tallies).filter(
    ([path]) => relative(folder, path).split(sep)[0] === name,
  );
  const sum = sumOf(own.map(([, tally]) => tally));
  return `${closingLine(sum)}${missing === undefined ? ` in ${timeOf(sum)}` : `: ${missing}`}`;
}

function summarize(
  parts: readonly Part[],
  folder: string,
  tallies: Tallies,
  passedAlone: readonly string[],
): Tally {
  const sum = sumOf(Object.values(tallies));
  say("\n== the slowest spec files");
  for (const [path, tally] of slowest(tallies)) say(`${relative(folder, path)}: ${timeOf(tally)}`);
  say("\n== what the run took");
  for (const period of periods) say(period);
  say("\n== summary");
  for (const part of parts) say(`${part.name.padEnd(10)} ${toldOf(part, folder, tallies)}`);
  for (const failure of sum.failures) say(`failed: ${failure}`);
  for (const title of passedAlone) say(`failed beside others, and passed alone: ${title}`);
  say(closingLine(sum));
  // The last line of a run is what people read first.
  const gaps = parts.flatMap(({ name, missing }) => (missing ? [`${name}: ${missing}`] : []));
  if (gaps.length > 0) say(`Didn't run: ${gaps.join("; ")}`);
  return sum;
}

async function main(): Promise<number> {
  process.umask(0o022);
  const { levels, options, long } = testRequest(process.argv.slice(2));
  const folder = join(ownFolder ?? __dirname, long ? "long" : "");
  const client = await dockerClient();
  if (client !== undefined) process.env["TEST_DOCKER"] = client;
  const built = ownFolder === undefined ? await build() : {};
  const parts = levels.map((level) => partOf(level, folder, long));
  const [plain, real] = [false, true].map((needy) =>
    parts.filter(({ gap, specs }) => specs.length > 0 && (gap !== undefined) === needy),
  ) as [Part[], Part[]];
  const alone = real[0] === undefined || (await real[0].gap?.()) !== undefined;
  const tallies = await Promise.all([
    run(plain, options, alone ? "live" : "kept"),
    runAll(real, options, !alone),
  ]);
  const all: Tallies = Object.assign(built, ...tallies);
  const specs = parts.flatMap((part) => part.specs);
  const again = await runAgain(specs, all, (spec) => {
    const part = parts.filter((one) => one.specs.includes(spec));
    return run(
      part.map((one) => ({ ...one, specs: [spec], jobs: 1 })),
      options,
      "live",
    );
  });
  Object.assign(all, again.tallies);
  return succeeded(summarize(parts, folder, all, again.passed)) ? 0 : 1;
}

main().then(
  (code) => {
    process.exitCode = code;
  },
  (error: unknown) => {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = 1;
  },
);
