import type { Context, Suite } from "mocha";

/**
 * Skips the current test, or the whole suite if called in a `before` hook. Appends the reason to the titles, because a
 * test that is skipped without a reason looks forgotten.
 */
export function skipBecause(context: Context, reason: string): never {
  const suffix = ` (skipped: ${reason})`;
  const { test } = context;
  if (test !== undefined && "type" in test && test.type === "hook") {
    test.parent?.eachTest((skipped) => {
      skipped.title += suffix;
    });
  } else if (test !== undefined) {
    test.title += suffix;
  }
  return context.skip();
}

/**
 * Skips the rest of a suite once one of its tests has failed. Mocha's `bail` also reacts to the failures of other suites,
 * and omits the remaining tests from the counts.
 */
export function skipAfterFailure(suite: Suite): void {
  suite.afterEach(function () {
    if (this.currentTest?.isFailed() !== true) return;
    suite.eachTest((test) => {
      if (test.state !== undefined) return;
      test.pending = true;
      test.title += " (skipped: an earlier test failed)";
    });
  });
}
