import { formatFigure, repeat } from "./figure";
import { runBenchmarkScript } from "./load";
import type { Benchmark } from "./run";

/** CPU time to catalog replicated backups, compared with a tenth as many. */
export const part: Benchmark = { runs: 5, measure };

const counts = [3000, 30_000];

async function measure(runs: number): Promise<readonly string[]> {
  const rounds = await repeat(runs, () =>
    runBenchmarkScript<number[][][]>("many-backups.rb", counts),
  );
  // For each count, the first entry holds the number of comparisons and the CPU seconds for the catalog.
  const getSeconds = (index: number): number[] =>
    rounds.map((round) => round[index]?.[0]?.[1] ?? NaN);
  const name = "catalog of 30,000 replicated backups";
  return [formatFigure("s", [name, getSeconds(1)], ["of 3,000", getSeconds(0)])];
}
