/** Counts and timings of a set of tests. */
export interface Results {
  passed: number;
  failed: number;
  skipped: number;
  /** The full title and the shortened error of each failed test. */
  failures: string[];
  /** Wall time of the tests and hooks. */
  seconds: number;
  /** CPU time of the tests and their subprocesses, excluding containers. */
  cpuSeconds: number;
}

/** The numbers of tests by outcome. */
export type Counts = Pick<Results, "passed" | "failed" | "skipped">;

/** Results by the path of the spec file. */
export type ResultsBySpec = Record<string, Results>;

export const emptyResults: Results = {
  passed: 0,
  failed: 0,
  skipped: 0,
  failures: [],
  seconds: 0,
  cpuSeconds: 0,
};

export function sumResults(results: readonly Results[]): Results {
  return results.reduce(
    (sum, next) => ({
      passed: sum.passed + next.passed,
      failed: sum.failed + next.failed,
      skipped: sum.skipped + next.skipped,
      failures: [...sum.failures, ...next.failures],
      seconds: sum.seconds + next.seconds,
      cpuSeconds: sum.cpuSeconds + next.cpuSeconds,
    }),
    emptyResults,
  );
}

/** Returns the slowest spec files with their results, slowest first. */
export function listSlowest(
  results: ResultsBySpec,
  count = 20,
): [path: string, results: Results][] {
  return Object.entries(results)
    .filter(([path, { seconds }]) => path !== "" && seconds > 0)
    .sort(([, a], [, b]) => b.seconds - a.seconds)
    .slice(0, count);
}

export function formatTime({ seconds, cpuSeconds }: Results): string {
  return `${seconds.toFixed(1)} s, ${cpuSeconds.toFixed(1)} s of CPU`;
}

export function formatCounts({ passed, failed, skipped }: Counts): string {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`;
}

/** Returns true if no test failed and at least one passed. A run without tests proves nothing. */
export function isSuccess({ passed, failed }: Counts): boolean {
  return failed === 0 && passed > 0;
}
