// Keeps the shards' results in tests/long/results.json, and finds the shards that need another run. A shard's latest
// result has the key NAME, and its latest on each other Kubernetes version a key such as NAME@1.29.
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand, runForOutput } from "../support/util/runCommand";
import type { TestOptions } from "./levels";
import { type Counts, formatCounts, isSuccess } from "./results";
import { findShardOf, type Shard, shards } from "./shards";
import { describeVersions, type Versions } from "./versions";

/** A complete run of a shard. */
interface ShardRecord extends Versions, Counts {
  commit: string;
  /** Wall time, including the builds. */
  seconds: number;
  /** The spec files, separated by spaces. */
  specs: string;
}

const longDirectory = "tests/long/";
const recordsFile = `${longDirectory}results.json`;
const seedsFile = `${longDirectory}histories/failed.json`;

/** Variables that shorten a run, or make it test something that wasn't built from the checkout. */
const filterVariables = ["ROUNDS", "SECONDS", "HOSTS", "CLOUD", "BUILT_IMAGE"].map(
  (name) => `OPENNEBULA_TEST_${name}`,
);

function readRecords(root: string): Record<string, ShardRecord> {
  const file = join(root, recordsFile);
  if (!existsSync(file)) return {};
  return JSON.parse(readFileSync(file, "utf8")) as Record<string, ShardRecord>;
}

type Entry = [key: string, record: ShardRecord];

function listEntries(records: Record<string, ShardRecord>, name: string): Entry[] {
  return Object.entries(records).filter(([key]) => key.split("@")[0] === name);
}

function getKubernetesMinor({ versions }: ShardRecord): string | undefined {
  return versions["kubernetes"]?.match(/^\d+\.\d+/)?.[0];
}

/** Returns a shard's entries after a run: its result, and the earlier results on other Kubernetes versions. */
function addEntry(entries: readonly Entry[], name: string, latest: ShardRecord): Entry[] {
  const kept = entries.flatMap(([, record]): Entry[] => {
    const minor = getKubernetesMinor(record);
    const isReplaced = minor === undefined || minor === getKubernetesMinor(latest);
    return isReplaced ? [] : [[`${name}@${minor}`, record]];
  });
  return [[name, latest], ...kept];
}

function writeRecord(root: string, shard: Shard, record: ShardRecord): void {
  const records = readRecords(root);
  const entries = Object.keys(shards).flatMap((name) => {
    const previous = listEntries(records, name);
    return shards[name] === shard ? addEntry(previous, name, record) : previous;
  });
  const text = JSON.stringify(Object.fromEntries(entries), undefined, 2);
  writeFileSync(join(root, recordsFile), `${text}\n`);
}

function formatSpecs(root: string, shard: Shard): string {
  return readdirSync(join(root, longDirectory), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".spec.ts") && findShardOf(file) === shard)
    .sort()
    .join(" ");
}

/** Lists the files in which the work tree differs from a commit, including untracked ones. */
async function listChanges(root: string, commit: string): Promise<string[]> {
  const outputs = await Promise.all(
    [
      ["diff", "-z", "--name-only", "--no-renames", commit, "--"],
      ["ls-files", "-z", "--others", "--exclude-standard"],
    ].map((args) => runForOutput("git", args, { cwd: root })),
  );
  return outputs
    .flatMap((output) => output.split("\0"))
    .filter((file) => file !== "" && file !== recordsFile);
}

/** Returns why a run that starts now can't count as its shard's result. */
async function findObstacle(root: string, isFiltered: boolean): Promise<string | undefined> {
  if (isFiltered) return "it has arguments other than --shard";
  const variable = filterVariables.find((name) => process.env[name] !== undefined);
  if (variable !== undefined) return `${variable} is set`;
  if (!existsSync(join(root, ".git"))) return `${root} isn't a git checkout`;
  const [file] = await listChanges(root, "HEAD");
  return file === undefined ? undefined : `${file} has uncommitted changes`;
}

/** Call before a shard runs. Returns the function that records its result, or undefined if the run doesn't count. */
export async function startRecord(
  root: string,
  { shard, isFiltered }: TestOptions,
  print: (text: string) => void,
): Promise<((total: Counts) => Promise<void>) | undefined> {
  if (shard === undefined) return undefined;
  const obstacle = await findObstacle(root, isFiltered);
  if (obstacle !== undefined) {
    print(`This run won't be recorded in ${recordsFile}, because ${obstacle}.`);
    return undefined;
  }
  const commit = (await runForOutput("git", ["rev-parse", "HEAD"], { cwd: root })).trim();
  const start = performance.now();
  return async ({ passed, failed, skipped }) => {
    // A failing fault scenario adds its seed to a tracked file, and must still replace a passing result.
    const changed = (await listChanges(root, commit)).find((file) => file !== seedsFile);
    if (changed !== undefined) {
      print(`The result isn't recorded, because ${changed} changed during the run.`);
      return;
    }
    const seconds = Math.round((performance.now() - start) / 1000);
    const [versions, specs] = [await describeVersions(shard), formatSpecs(root, shard)];
    writeRecord(root, shard, { commit, ...versions, passed, failed, skipped, seconds, specs });
    print(`Recorded the result in ${recordsFile}. Commit that file.`);
  };
}

function isCovered(shard: Shard, file: string): boolean {
  return (
    shard.covers.some((path) => `${file}/`.startsWith(`${path}/`)) ||
    (file.startsWith(longDirectory) && findShardOf(file.slice(longDirectory.length)) === shard)
  );
}

async function findProblem(
  root: string,
  shard: Shard,
  record: ShardRecord | undefined,
): Promise<string | undefined> {
  if (record === undefined) return "never run";
  const commit = record.commit.slice(0, 8);
  if (!isSuccess(record) || record.skipped > 0) {
    return `failed: ${formatCounts(record)} at ${commit}`;
  }
  const { code } = await runCommand("git", ["cat-file", "-e", record.commit], { cwd: root });
  if (code !== 0) return `stale: git can't find commit ${commit}`;
  if (record.specs !== formatSpecs(root, shard)) return `stale: it had other specs at ${commit}`;
  const changed = (await listChanges(root, record.commit)).find((file) => isCovered(shard, file));
  return changed === undefined ? undefined : `stale: ${changed} has changed since ${commit}`;
}

/** Returns a line for each result that has failed or is stale, and for each shard that has never run. */
export async function listDueShards(root: string): Promise<string[]> {
  const records = readRecords(root);
  const lines: string[] = [];
  for (const [name, shard] of Object.entries(shards)) {
    for (const key of new Set([name, ...listEntries(records, name).map(([other]) => other)])) {
      const problem = await findProblem(root, shard, records[key]);
      if (problem !== undefined) lines.push(`${key.padEnd(17)} ${problem}`);
    }
  }
  return lines;
}
