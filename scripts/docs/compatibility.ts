import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";
import { type Counts, isSuccess } from "../../tests/runner/results";
import { findShardOf, shards } from "../../tests/runner/shards";
import type { Versions } from "../../tests/runner/versions";
import { formatLink, renderGeneratedPage, renderTable, toAnchor } from "./markdown";

/** The parts of tests/long/results.json that decide a status, by shard. */
export type ShardResults = Readonly<Record<string, Counts & Versions & { specs: string }>>;

const evidenceFile = "contributing/test-evidence.md";
const statuses = ["Tested", "No recorded pass", "Untested"] as const;

function readText(path: string): string {
  return readFileSync(join(packageRoot(), path), "utf8");
}

/** Returns the compatibility page as Markdown, from the test evidence and the shards' latest results. */
export function renderCompatibility(): string {
  const results = JSON.parse(readText("tests/long/results.json")) as ShardResults;
  const sections = readText(evidenceFile).split(/^## /m).slice(1);
  const rows = sections.map((section) => renderArea(section, results));
  return renderGeneratedPage("Compatibility: tested versions and platforms", [
    "This table shows how far the [supported versions](../getting-started/requirements.md#supported-versions) and platforms are tested. Each area links to its tests' conditions and gaps.",
    "",
    "- **Tested:** its tests run in CI, or passed their latest recorded run.",
    "- **No recorded pass:** a test exists, but its latest run failed or none is recorded.",
    "- **Untested:** no test uses the real software.",
    "",
    ...renderTable(["Area", ...statuses], rows),
    "",
    "If an untested combination works or fails for you, please [report it](https://github.com/opennebula-kubernetes/opennebula-kubernetes/issues).",
  ]);
}

function renderArea(section: string, results: ShardResults): string[] {
  const [area = "", ...lines] = section.split("\n");
  const rows = lines.filter((line) => line.startsWith("|")).slice(2);
  const subjects = rows.map((row) => {
    const cells = row.split("|").slice(1, -1);
    return { name: cells[0]?.trim(), status: findStatus(cells.at(-1) ?? "", results) };
  });
  const cells = statuses.map((column) => [
    ...(column === "Tested" ? listTestedVersions(area, results) : []),
    ...subjects.filter(({ status }) => status === column).map(({ name }) => name),
  ]);
  const link = formatLink(area, `../../${evidenceFile}${toAnchor(area)}`);
  return [link, ...cells.map((names) => names.join("; "))];
}

/** Lists the versions of an area's software, such as Kubernetes, with which a shard has passed. */
function listTestedVersions(area: string, results: ShardResults): string[] {
  const versions = Object.values(results)
    .filter(isComplete)
    .flatMap((result) => result.versions[area.toLowerCase()] ?? []);
  return [...new Set(versions)].filter((version) => version !== "unknown").sort();
}

/** Returns the status that a "Specs" cell of the test evidence proves. Throws if it names a spec that doesn't exist. */
export function findStatus(cell: string, results: ShardResults): (typeof statuses)[number] {
  const specs = [...cell.matchAll(/`(.+?)`/g)].map(([, name = ""]) => `${name}.spec.ts`);
  const missing = specs.find((spec) => !existsSync(join(packageRoot(), "tests", spec)));
  if (missing !== undefined) {
    throw new Error(`${evidenceFile} names tests/${missing}, which doesn't exist. Update its row.`);
  }
  if (specs.length === 0) return "Untested";
  const isProven = !cell.includes("Manual:") && specs.every((spec) => hasPassed(spec, results));
  return isProven ? "Tested" : "No recorded pass";
}

function hasPassed(spec: string, results: ShardResults): boolean {
  // CI runs all other specs for every commit.
  if (!spec.startsWith("long/")) return true;
  const path = spec.slice("long/".length);
  const shard = findShardOf(path);
  const [, result] = Object.entries(results).find(([name]) => shards[name] === shard) ?? [];
  if (shard === undefined || result === undefined) return false;
  const hasRequiredPackages = result.packages !== "stub" || shard.stubs === true;
  return isComplete(result) && hasRequiredPackages && result.specs.split(" ").includes(path);
}

function isComplete(counts: Counts): boolean {
  return isSuccess(counts) && counts.skipped === 0;
}
