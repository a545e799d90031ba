import { writeFileSync } from "node:fs";
import Mocha from "mocha";
import { emptyResults, type Results, type ResultsBySpec } from "./results";

/**
 * Mocha's spec reporter, which also writes each spec file's results to `--reporter-option results=FILE`, and a JUnit
 * report to `--reporter-option junit=FILE`.
 */
class ResultsReporter extends Mocha.reporters.Spec {
  private readonly junit: Mocha.reporters.XUnit | undefined;

  constructor(runner: Mocha.Runner, options: Mocha.MochaOptions) {
    super(runner, options);
    const { results: file, junit } = (options.reporterOptions ?? {}) as Record<string, string>;
    this.junit =
      junit === undefined
        ? undefined
        : new Mocha.reporters.XUnit(runner, { reporterOptions: { output: junit } });
    const bySpec: ResultsBySpec = {};
    const on = (
      event: string,
      update: (results: Results, title: string, error?: Error) => Partial<Results>,
    ): void => {
      runner.on(event, (runnable: Mocha.Runnable, error?: Error) => {
        const results = (bySpec[runnable.file ?? ""] ??= { ...emptyResults });
        Object.assign(results, update(results, runnable.fullTitle(), error));
        results.seconds += (runnable.duration ?? 0) / 1000;
      });
    };
    const { constants } = Mocha.Runner;
    on(constants.EVENT_TEST_PASS, ({ passed }) => ({ passed: passed + 1 }));
    on(constants.EVENT_TEST_PENDING, ({ skipped }) => ({ skipped: skipped + 1 }));
    on(constants.EVENT_TEST_FAIL, ({ failed, failures }, title, error) => ({
      failed: failed + 1,
      failures: [...failures, `${title}\n${summarizeError(error)}`],
    }));
    // Mocha lists the errors at the end, which a run that hits its time limit never reaches.
    runner.on(constants.EVENT_TEST_FAIL, (_, error: Error) => {
      process.stdout.write(`${summarizeError(error)}\n`);
    });
    on(constants.EVENT_HOOK_END, () => ({}));
    runner.once(constants.EVENT_RUN_END, () => {
      if (file !== undefined) writeFileSync(file, JSON.stringify(bySpec));
    });
  }

  /** Delays Mocha's exit until the JUnit report is on disk. */
  override done(failures: number, exit: (failures: number) => void): void {
    if (this.junit === undefined) exit(failures);
    else this.junit.done(failures, exit);
  }
}

/** Shortens an error for the summary, which is all that remains of a truncated CI log. */
function summarizeError(error?: Error): string {
  const lines = (error?.stack ?? error?.message ?? "").split("\n");
  const frame = lines.find((line) => /^\s+at .*\.spec\.ts:/.test(line)) ?? [];
  const message = lines.filter((line) => !/^\s+at /.test(line));
  // A command's output ends with the cause.
  if (message.length > 17) message.splice(8, message.length - 16, "...");
  return [...message, frame]
    .flat()
    .map((line) => `  ${line.slice(0, 300)}`)
    .join("\n");
}

export = ResultsReporter;
