import { expect } from "chai";
import { resolveSettings } from "../../../components/resolve";
import {
  type Problem,
  type ProblemCode,
  Problems,
  ValidationError,
} from "../../../components/validation";
import { expectSnapshot } from "../mocha/snapshot";
import { type LooseArgs, withMinimalArgs } from "./looseArgs";

/** The code and property path of an expected problem. */
export type ExpectedProblem = readonly [code: ProblemCode, propertyPath: string];

/** Validates the minimal arguments plus `args`, and returns the problems. */
export function validate(args: LooseArgs, name = "one"): readonly Problem[] {
  try {
    resolveSettings(name, withMinimalArgs(args));
    return [];
  } catch (error) {
    if (error instanceof ValidationError) return error.problems;
    throw error;
  }
}

/** Returns the problems that one `resolve…` function adds. */
export function collectProblems(resolve: (problems: Problems) => unknown): readonly Problem[] {
  const problems = new Problems();
  resolve(problems);
  return problems.list;
}

/** Asserts the codes and property paths of all problems, in order. */
export function expectProblems(
  problems: readonly Problem[],
  ...expected: readonly ExpectedProblem[]
): void {
  const messages = problems.map(({ message }) => message).join("\n");
  const actual = problems.map(({ code, propertyPath }) => [code, propertyPath]);
  expect(actual, messages).to.deep.equal(expected);
}

/** Values of an input. Each invalid value has exactly one problem. Secret values contain "canary". */
export interface ValidationCases {
  readonly valid?: readonly LooseArgs[];
  readonly invalid: readonly (readonly [value: LooseArgs, ...ExpectedProblem])[];
}

/**
 * Defines a suite that validates each case. The messages go to one snapshot, `tests/snapshots/messages/SUBJECT.txt`, so
 * `subject` must be unique.
 */
export function describeValidation(
  subject: string,
  toArgs: (value: LooseArgs) => LooseArgs,
  { valid = [], invalid }: ValidationCases,
): void {
  describe(`validation of ${subject}`, () => {
    for (const value of valid) {
      it(`accepts ${abbreviate(value)}`, () => {
        expectProblems(validate(toArgs(value)));
      });
    }
    for (const [value, ...expected] of invalid) {
      it(`rejects ${abbreviate(value)}: ${expected.join(" ")}`, () => {
        expectProblems(validate(toArgs(value)), expected);
      });
    }
    it("prints the reviewed messages, without secrets", () => {
      const problems = invalid.flatMap(([value]) => validate(toArgs(value)));
      const text = problems.map(({ message }) => `${message}\n`).join("");
      expect(text).not.to.contain("canary");
      expectSnapshot(`messages/${subject.replace(/\W+/g, "-")}`, text);
    });
  });
}

function abbreviate(value: unknown): string {
  const text = JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}
