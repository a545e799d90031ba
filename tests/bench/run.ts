import { availableParallelism, cpus, loadavg, totalmem } from "node:os";
import { getConfiguredRepository } from "../support/image/packageRepository";
import { findDockerClient } from "../support/mocha/prerequisites";

/** A benchmark module and its default number of rounds. */
export interface Benchmark {
  readonly runs: number;
  readonly measure: (runs: number) => Promise<readonly string[]>;
}

const benchmarks = [
  "image",
  "pod",
  "firstVm",
  "up",
  "preview",
  "vmStart",
  "transfers",
  "vmOperations",
  "placement",
  "import",
  "restore",
  "history",
  "monitoring",
  "addresses",
  "paths",
  "leader",
  "scaling",
  "drain",
  "failover",
  "sizes",
  "api",
  "strangers",
  "settings",
  "migration",
  "forecast",
  "copies",
  "check",
  "siteRestore",
  "plannedFailover",
  "supportBundle",
  "commands",
  "diff",
] as const;

function describeHardware(): string {
  const memory = Math.round(totalmem() / 2 ** 30);
  const load = (loadavg()[0] ?? 0).toFixed(1);
  // The fake packages are small and start at once, so their figures don't apply to OpenNebula.
  const packages = getConfiguredRepository()?.version ?? "fake packages";
  const processors = `${availableParallelism()} × ${cpus()[0]?.model.trim() ?? "?"}`;
  return `${processors}; memory ${memory} GiB; load ${load}; OpenNebula ${packages}`;
}

/** Prints the lines for docs/reference/benchmarks.md. */
async function run([requested, runs]: readonly string[]): Promise<void> {
  const selected = benchmarks.filter((part) => requested === undefined || part === requested);
  if (selected.length === 0) {
    throw new Error(`Unknown benchmark ${requested}. Use one of ${benchmarks.join(", ")}.`);
  }
  const docker = await findDockerClient();
  if (docker !== undefined) process.env["TEST_DOCKER"] = docker;
  for (const name of selected) {
    // Imported late, because the test support reads TEST_DOCKER when it loads.
    const { part } = (await import(`./${name}`)) as { part: Benchmark };
    const conditions = describeHardware();
    const lines = await part.measure(runs === undefined ? part.runs : Number(runs));
    const day = new Date().toISOString().slice(0, 10);
    process.stdout.write(`\n${name}, ${day}: ${conditions}\n${lines.join("\n")}\n`);
  }
}

run(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
