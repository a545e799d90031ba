import { formatFigure, repeat } from "./figure";
import { type Load, measureLoad } from "./load";
import type { Benchmark } from "./run";
import { measureSizes } from "./simulatedHosts";

/** CPU and memory usage of a front-end with reporting hosts, compared with an idle front-end. */
export const part: Benchmark = { runs: 1, measure };

const sizes = [0, 10, 100, 1000] as const;
const sampleSeconds = 120;

/** The measured pods and their labels in the table. */
const pods = { "one-0": "front-end", "one-database-0": "database" } as const;
type Loads = Readonly<Record<keyof typeof pods, Load>>;

async function measure(runs: number): Promise<readonly string[]> {
  const seconds = runs * (sampleSeconds + 10);
  const [idle = [], ...busy] = await measureSizes(sizes, seconds, ({ namespace }) =>
    repeat(runs, () => measureLoads(namespace)),
  );
  return busy.flatMap((rounds, index) =>
    formatComparison(`${sizes[index + 1]} hosts`, rounds, idle),
  );
}

async function measureLoads(namespace: string): Promise<Loads> {
  const [frontEnd, database] = await Promise.all([
    measureLoad(namespace, "one-0", sampleSeconds),
    measureLoad(namespace, "one-database-0", sampleSeconds),
  ]);
  return { "one-0": frontEnd, "one-database-0": database };
}

function formatComparison(title: string, busy: readonly Loads[], idle: readonly Loads[]): string[] {
  return (["one-0", "one-database-0"] as const).flatMap((pod) =>
    (["processors", "megabytes"] as const).map((unit) => {
      const values = (rounds: readonly Loads[]): number[] =>
        rounds.map((round) => round[pod][unit]);
      const name = `${pods[pod]} with ${title}`;
      return formatFigure(unit, [name, values(busy)], ["without hosts", values(idle)]);
    }),
  );
}
