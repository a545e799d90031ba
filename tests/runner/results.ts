/** What came of tests. */
export interface Tally {
  passed: number;
  failed: number;
  skipped: number;
  /** Full titles of the tests that failed. */
  failures: string[];
  /** How long tests and hooks took. */
  seconds: number;
  /** How long processors worked for them, without containers. */
  processor: number;
}

/** Tallies by the paths of spec files. */
export type Tallies = Record<string, Tally>;

export const emptyTally: Tally = {
  passed: 0,
  failed: 0,
  skipped: 0,
  failures: [],
  seconds: 0,
  processor: 0,
};

export function sumOf(tallies: readonly Tally[]): Tally {
  return tallies.reduce(
    (sum, tally) => ({
      passed: sum.passed + tally.passed,
      failed: sum.failed + tally.failed,
      skipped: sum.skipped + tally.skipped,
      failures: [...sum.failures, ...tally.failures],
      seconds: sum.seconds + tally.seconds,
      processor: sum.processor + tally.processor,
    }),
    emptyTally,
  );
}

/** Paths and tallies of the spec files that took longest, the slowest first. */
export function slowest(tallies: Tallies, count = 20): [path: string, tally: Tally][] {
  return Object.entries(tallies)
    .filter(([path, { seconds }]) => path !== "" && seconds > 0)
    .sort(([, a], [, b]) => b.seconds - a.seconds)
    .slice(0, count);
}

/** How long tests took, and how much of that was work on this machine's processors. */
export function timeOf({ seconds, processor }: Tally): string {
  return `${seconds.toFixed(1)} s, ${processor.toFixed(1)} s of a processor`;
}

/** The closing line of a run. */
export function closingLine(tally: Tally): string {
  return `${tally.passed} passed, ${tally.failed} failed, ${tally.skipped} skipped`;
}

/** A run in which no test ran proves nothing, so it does not succeed. */
export function succeeded(tally: Tally): boolean {
  return tally.failed === 0 && tally.passed > 0;
}
