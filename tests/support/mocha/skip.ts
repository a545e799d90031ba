import type { Context } from "mocha";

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
