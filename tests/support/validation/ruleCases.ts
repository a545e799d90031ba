import { expect } from "chai";
import type { Rule } from "../../../components/validation/collectValidationErrors";
import { type LooseArgs, problemsOf } from "./looseArgs";

/** Valid values, including edge cases, and invalid values. */
export interface RuleCases<T> {
  readonly allowed: readonly T[];
  readonly refused: readonly T[];
}

/** Defines a suite for a rule. Each violation must complete a sentence that starts with the value. */
export function describeRule<T>(
  subject: string,
  rule: Rule<T>,
  { allowed, refused }: RuleCases<T>,
): void {
  describe(subject, () => {
    for (const value of allowed) {
      it(`accepts ${abbreviate(value)}`, () => {
        expect(rule(value)).to.equal(undefined);
      });
    }
    for (const value of refused) {
      it(`rejects ${abbreviate(value)}`, () => {
        expect(rule(value)).to.match(/^[a-z]\S* .+[.?]$/s);
      });
    }
  });
}

/** Tests arguments against a table: those that are right, and words of the one problem with each wrong one. */
export function itJudges(
  subject: string,
  argsOf: (value: LooseArgs) => LooseArgs,
  table: {
    readonly allowed?: readonly LooseArgs[];
    readonly refused: readonly (readonly [value: LooseArgs, words: string])[];
  },
): void {
  describe(subject, () => {
    for (const value of table.allowed ?? []) {
      it(`may be ${abbreviate(value)}`, () => {
        expect(problemsOf(argsOf(value))).to.deep.equal([]);
      });
    }
    for (const [value, words] of table.refused) {
      it(`can't be ${abbreviate(value)}: ${words}`, () => {
        const problems = problemsOf(argsOf(value));
        expect(problems).to.have.length(1);
        expect(problems[0]).to.contain(words).and.not.to.contain("canary");
      });
    }
  });
}

function abbreviate(value: unknown): string {
  const text = typeof value === "number" ? String(value) : JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}
