import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { costsIn, costsVariable } from "./costs";
import type { Level } from "./request";
import { temporaryFolder } from "./scratch";
import { surroundings } from "./surroundings";
import { emptyTally, sumOf, type Tallies } from "./tally";

export interface MochaSettings extends Pick<Level, "seconds" | "jobs"> {
  /** Whether specs have the user's home, cluster and Docker engine. */
  home?: boolean;
  /** What the specs are called together. */
  name: string;
  /** Mocha's own. */
  options: readonly string[];
  /** Show the output as it comes, or keep it. */
  output: "live" | "kept";
}

export interface MochaRun {
  tallies: Tallies;
  /** What mocha printed, if it was not shown at once. */
  output: string;
}

function mochaArguments(settings: MochaSettings, parallel: boolean, tallyFile: string): string[] {
  return [
    "--import=tsx",
    // Programs on mocks leave much garbage at once, which costs least in one go.
    "--max-semi-space-size=64",
    require.resolve("mocha/bin/mocha.js"),
    "--exit",
    "--forbid-only",
    `--timeout=${settings.seconds}s`,
    `--require=${require.resolve("./quickly")}`,
    `--require=${require.resolve("./costs")}`,
    `--reporter=${require.resolve("./reporter")}`,
    `--reporter-option=tally=${tallyFile}`,
    ...(parallel ? ["--parallel", `--jobs=${settings.jobs}`] : []),
    ...(process.stdout.isTTY ? ["--color"] : []),
    ...settings.options,
  ];
}

// Mocha writes no tally when it could not load a spec or was ended: that must not look like success.
function talliesIn(file: string, name: string, code: number | null): Tallies {
  const written = existsSync(file);
  const tallies = written ? (JSON.parse(readFileSync(file, "utf8")) as Tallies) : {};
  if (written && (code === 0 || sumOf(Object.values(tallies)).failed > 0)) return tallies;
  const failure = `${name}: the tests did not run to their end`;
  return { ...tallies, [name]: { ...emptyTally, failed: 1, failures: [failure] } };
}

/** Runs spec files in a process of their own. */
export function runMocha(specs: readonly string[], settings: MochaSettings): Promise<MochaRun> {
  const folder = temporaryFolder();
  const [tallyFile, costs] = [join(folder, "tally.json"), join(folder, "costs")];
  const env = {
    ...surroundings(process.env, settings.home === true),
    [costsVariable]: costs,
  };
  const chunks: Buffer[] = [];
  return new Promise((resolve) => {
    const stream = settings.output === "live" ? "inherit" : "pipe";
    // One file needs no processes for others.
    const parallel = settings.jobs > 1 && specs.length > 1;
    const args = [...mochaArguments(settings, parallel, tallyFile), ...specs];
    const child = spawn(process.execPath, args, { env, stdio: ["ignore", stream, stream] });
    child.stdout?.on("data", (chunk: Buffer) => chunks.push(chunk));
    child.stderr?.on("data", (chunk: Buffer) => chunks.push(chunk));
    child.on("close", (code) => {
      const tallies = talliesIn(tallyFile, settings.name, code);
      for (const [spec, seconds] of costsIn(costs)) {
        const tally = tallies[spec];
        if (tally !== undefined) tally.processor += seconds;
      }
      resolve({ tallies, output: Buffer.concat(chunks).toString() });
    });
  });
}

/** Finds out how many tests there are, and whether they load, without running any. */
export async function countTests(
  specs: readonly string[],
  options: readonly string[],
): Promise<MochaRun> {
  const asked = [...options, "--dry-run"];
  const settings = {
    name: "skipped",
    options: asked,
    output: "kept",
    seconds: 60,
    jobs: 1,
  } as const;
  const run = await runMocha(specs, settings);
  const counted = Object.entries(run.tallies).map(([spec, tally]) => [
    spec,
    { ...tally, passed: 0, skipped: tally.passed + tally.skipped },
  ]);
  return { ...run, tallies: Object.fromEntries(counted) as Tallies };
}
