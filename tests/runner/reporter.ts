import { writeFileSync } from "node:fs";
import Mocha from "mocha";
import { emptyTally, type Tallies, type Tally } from "./tally";

/** Mocha's own listing, and a tally of each spec in the file named by `--reporter-option tally=FILE`. */
class TallyReporter extends Mocha.reporters.Spec {
  constructor(runner: Mocha.Runner, options: Mocha.MochaOptions) {
    super(runner, options);
    const { tally: file } = (options.reporterOptions ?? {}) as { tally?: string };
    const tallies: Tallies = {};
    const on = (event: string, count: (tally: Tally, title: string) => Partial<Tally>): void => {
      runner.on(event, (each: Mocha.Runnable) => {
        const tally = (tallies[each.file ?? ""] ??= { ...emptyTally });
        Object.assign(tally, count(tally, each.fullTitle()));
        tally.seconds += (each.duration ?? 0) / 1000;
      });
    };
    const { constants } = Mocha.Runner;
    on(constants.EVENT_TEST_PASS, ({ passed }) => ({ passed: passed + 1 }));
    on(constants.EVENT_TEST_PENDING, ({ skipped }) => ({ skipped: skipped + 1 }));
    on(constants.EVENT_TEST_FAIL, ({ failed, failures }, title) => ({
      failed: failed + 1,
      failures: [...failures, title],
    }));
    on(constants.EVENT_HOOK_END, () => ({}));
    runner.once(constants.EVENT_RUN_END, () => {
      if (file !== undefined) writeFileSync(file, JSON.stringify(tallies));
    });
  }
}

export = TallyReporter;
