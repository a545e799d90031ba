import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";
import { type Counts, isSuccess } from "../../tests/runner/results";
import { findShardOf, shards } from "../../tests/runner/shards";
import type { Versions } from "../../tests/runner/versions";
import { formatLink, renderGeneratedPage, renderTable, toAnchor } from "./markdown";

/** The parts of tests/long/results.json that decide a status, by the keys of that file. */
export type ShardResults = Readonly<Record<string, Counts & Versions & { specs: string }>>;

const evidenceFile = "contributing/test-evidence.md";
const statuses = ["Tested", "No recorded pass", "Untested"] as const;

/** Titles by the keys of a result's `versions`. */
const software = {
  opennebula: "OpenNebula",
  kubernetes: "Kubernetes",
  node: "Node.js",
  pulumi: "Pulumi CLI",
};
const providers = ["docker", "kubernetes", "random", "tls"];

function readText(path: string): string {
  return readFileSync(join(packageRoot(), path), "utf8");
}

/** Returns the compatibility page as Markdown, from the test evidence and the shards' latest results. */
export function renderCompatibility(): string {
  const results = JSON.parse(readText("tests/long/results.json")) as ShardResults;
  const sections = readText(evidenceFile).split(/^## /m).slice(1);
  return renderGeneratedPage("Compatibility: tested versions and platforms", [
    "Not every [supported version](../getting-started/requirements.md#supported-versions) is tested. Please [report](https://github.com/opennebula-kubernetes/opennebula-kubernetes/issues) your results.",
    "",
    "## Tested versions",
    "",
    ...renderTable(["Software", "Versions"], listTestedVersions(results)),
    "",
    "## Platforms",
    "",
    'Headings link to the test conditions. "No recorded pass" means that a test failed or has no result.',
    "",
    ...sections.flatMap((section) => renderArea(section, results)),
  ]);
}

function renderArea(section: string, results: ShardResults): string[] {
  const [area = ""] = section.split("\n");
  const subjects = [...section.matchAll(/^- \*\*(.+?)\*\*(?: \((.+?)\))?/gm)].map(
    ([, name = "", specs = ""]) => ({ name, status: findStatus(specs, results) }),
  );
  // The page is about platforms, so it lists only the gaps among the features.
  const listed = area === "Features" ? statuses.slice(1) : statuses;
  const lines = listed.flatMap((status) => {
    const names = subjects.filter((subject) => subject.status === status).map(({ name }) => name);
    return names.length === 0 ? [] : [`- **${status}:** ${names.join(" · ")}`];
  });
  return [`### ${formatLink(area, `../../${evidenceFile}${toAnchor(area)}`)}`, "", ...lines, ""];
}

/** Returns a table row for each program, with the real versions with which a shard has passed. */
export function listTestedVersions(results: ShardResults): string[][] {
  const passed = Object.values(results).filter(isComplete);
  const format = (kind: "versions" | "plugins", key: string) => {
    const versions = passed.flatMap((result) => result[kind]?.[key]?.match(/^\d.*/)?.[0] ?? []);
    return [...new Set(versions)].sort().join(", ") || "No recorded pass";
  };
  return [
    ...Object.entries(software).map(([key, title]) => [title, format("versions", key)]),
    ...providers.map((key) => [`\`@pulumi/${key}\``, format("plugins", key)]),
  ];
}

/** Returns the status that the specs of a test evidence entry prove. Throws if a spec doesn't exist. */
export function findStatus(list: string, results: ShardResults): (typeof statuses)[number] {
  const specs = [...list.matchAll(/`(.+?)`/g)].map(([, name = ""]) => `${name}.spec.ts`);
  const missing = specs.find((spec) => !existsSync(join(packageRoot(), "tests", spec)));
  if (missing !== undefined) {
    throw new Error(
      `${evidenceFile} names tests/${missing}, which doesn't exist. Update its entry.`,
    );
  }
  if (specs.length === 0) return "Untested";
  const isProven = !list.startsWith("manual:") && specs.every((spec) => hasPassed(spec, results));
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
