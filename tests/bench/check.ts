import { formatFigure, repeat } from "./figure";
import { runBenchmarkScript } from "./load";
import type { Benchmark } from "./run";

/** Duration of `check`, including the work on the hosts, compared with a cloud a tenth of the size. */
export const part: Benchmark = { runs: 5, measure };

/** Numbers of VMs and hosts. */
const counts = [
  [100, 10],
  [1000, 100],
];

async function measure(runs: number): Promise<readonly string[]> {
  const rounds = await repeat(runs, () => runBenchmarkScript<number[]>("check/seconds.rb", counts));
  const getSeconds = (index: number): number[] => rounds.map((round) => round[index] ?? NaN);
  const name = "check of 1,000 VMs on 100 hosts";
  return [formatFigure("s", [name, getSeconds(1)], ["of 100 on 10", getSeconds(0)])];
}
