import { max, median, min } from "simple-statistics";

/** The name of a measured quantity and its value in each round. */
export type Series = readonly [name: string, values: readonly number[]];

/**
 * Formats a table row of docs/reference/benchmarks.md: a series, its baseline from the same rounds, and their ratio.
 * A single round has no ratio, because it can't tell a difference from noise.
 */
export function formatFigure(
  unit: string,
  [name, values]: Series,
  [baselineName, baselineValues]: Series,
): string {
  const ratios = values.map((value, round) => value / (baselineValues[round] ?? NaN));
  const baseline = `${baselineName}: ${formatNumber(median([...baselineValues]))} ${unit}`;
  const cells = [name, formatSpread(values, ` ${unit}`), baseline];
  if (ratios.length > 1 && ratios.every(Number.isFinite)) cells.push(formatSpread(ratios));
  return `| ${cells.join(" | ")} |`;
}

/** Formats the median, and the range unless its ends round to the same number. */
function formatSpread(values: readonly number[], suffix = ""): string {
  const all = [...values];
  const [lowest, highest] = [formatNumber(min(all)), formatNumber(max(all))];
  const range = lowest === highest ? "" : ` (${lowest} to ${highest})`;
  return `${formatNumber(median(all))}${suffix}${range}`;
}

/** Rounds to two significant digits, because the rounds on a shared server differ by several percent. */
function formatNumber(value: number): string {
  return value.toLocaleString("en-US", {
    minimumSignificantDigits: 2,
    maximumSignificantDigits: 2,
  });
}

/**
 * Runs every measurement in each round, so that all see the same load. Odd rounds run in reverse to cancel order
 * effects.
 */
export async function measureRounds<K extends string>(
  runs: number,
  measurements: Readonly<Record<K, () => Promise<number>>>,
): Promise<Record<K, number[]>> {
  const names = Object.keys(measurements) as K[];
  const measured = Object.fromEntries(names.map((name) => [name, [] as number[]]));
  for (let round = 0; round < runs; round++) {
    for (const name of round % 2 === 0 ? names : [...names].reverse()) {
      process.stderr.write(`${name}, round ${round + 1} of ${runs}\n`);
      measured[name]?.push(await measurements[name]());
    }
  }
  return measured as Record<K, number[]>;
}

/** Runs a function several times in sequence and returns the results. */
export async function repeat<T>(times: number, run: () => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  for (let round = 0; round < times; round++) results.push(await run());
  return results;
}

/** Returns the duration of a function in seconds. */
export async function measureSeconds(run: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await run();
  return (performance.now() - start) / 1000;
}
