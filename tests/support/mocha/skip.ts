import type { Context } from "mocha";
import { findExecutableOnPath } from "../util/findExecutable";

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

/** Skips the suite if one of these commands is missing. */
export function skipWithout(...commands: readonly string[]): void {
  before(function () {
    const missing = commands.filter((name) => !findExecutableOnPath(name, process.env));
    if (missing.length > 0) skipBecause(this, `not on PATH: ${missing.join(", ")}`);
  });
}
