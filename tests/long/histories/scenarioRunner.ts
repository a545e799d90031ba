import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createRandom } from "../../support/util/random";

/** The seeds of failed scenarios by kind. Later runs replay them first. */
const file = join(__dirname, "failed.json");
type FailedSeeds = Readonly<Record<string, readonly number[]>>;

/** The time budget for all scenarios in seconds. The current scenario still finishes. */
const seconds = Number(process.env["OPENNEBULA_TEST_SECONDS"] ?? Infinity);

/** The result of one scenario. */
export interface Outcome {
  /** The number of faults that the cloud has survived. */
  readonly faults: number;
}

/** Runs one scenario. The same random source produces the same faults. */
export type RunScenario = (chance: () => number) => Promise<Outcome>;

function readFailedSeeds(): FailedSeeds {
  return JSON.parse(readFileSync(file, "utf8")) as FailedSeeds;
}

function recordFailedSeed(kind: string, seed: number): void {
  const all = readFailedSeeds();
  const seeds = [...new Set([...(all[kind] ?? []), seed])];
  writeFileSync(file, `${JSON.stringify({ ...all, [kind]: seeds }, null, 2)}\n`);
}

/**
 * Runs at least `minCount` scenarios in sequence on one cloud, and prints the hourly rate. Stops at the first failure,
 * because the cloud's state is then unknown.
 */
export async function runScenarios(
  kind: string,
  minCount: number,
  play: RunScenario,
): Promise<void> {
  const count = Math.max(minCount, Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 0));
  const requestedSeed = process.env["OPENNEBULA_TEST_SEED"];
  const first = Number(requestedSeed ?? 1);
  const fresh = Array.from({ length: count }, (_, number) => first + number);
  const start = Date.now();
  const passed = { histories: 0, faults: 0 };
  const report = (): void => {
    const hours = (Date.now() - start) / 3_600_000;
    const { histories, faults } = passed;
    const rate = `${Math.round(histories / hours)} scenarios and ${Math.round(faults / hours)} faults per hour`;
    process.stdout.write(`${kind}: ${histories} scenarios with ${faults} faults; ${rate}\n`);
  };
  for (const seed of requestedSeed === undefined
    ? [...(readFailedSeeds()[kind] ?? []), ...fresh]
    : fresh) {
    if (Date.now() - start > seconds * 1000) break;
    const began = Date.now();
    try {
      const { faults } = await play(createRandom(seed));
      passed.faults += faults;
      passed.histories += 1;
      const duration = ((Date.now() - began) / 1000).toFixed(0);
      process.stdout.write(`${kind} ${seed}: ${faults} faults in ${duration} s\n`);
    } catch (error) {
      recordFailedSeed(kind, seed);
      report();
      throw new Error(`OPENNEBULA_TEST_SEED=${seed}: ${String(error)}`, { cause: error });
    }
    if (passed.histories % 20 === 0) report();
  }
  report();
}
