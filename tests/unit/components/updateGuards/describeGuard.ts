import { expect } from "chai";
import type { HookInputs } from "../../../../components/validation";
import { expectError } from "../../../support/mocha/errors";

/** The old and new inputs, and the old outputs. By default, the last update finished. Pass `{}` if it failed. */
type Update = readonly [before: object | undefined, after: object | undefined, outputs?: object];

interface GuardCases {
  /** Updates that fail with the code, and with a message that contains all `facts`. */
  readonly rejects: readonly { code: string; facts: string[]; updates: readonly Update[] }[];
  readonly warns?: readonly { facts: string[]; updates: readonly Update[] }[];
  readonly accepts: readonly Update[];
}

const finished = { imageReference: "registry.example.net/one:7" };

/** Defines a suite that runs an update guard on each case. */
export function describeGuard(
  subject: string,
  guard: (inputs: HookInputs) => unknown,
  { rejects, warns = [], accepts }: GuardCases,
): void {
  const run = ([oldInputs, newInputs, oldOutputs = finished]: Update) =>
    guard({ oldInputs, newInputs, oldOutputs });
  const expectFacts = (message: unknown, facts: string[], update: Update) => {
    for (const fact of facts) expect(message, JSON.stringify(update)).to.contain(fact);
  };
  describe(subject, () => {
    for (const { code, facts, updates } of rejects) {
      it(`rejects with ${code}: ${facts.join(" ... ")}`, () => {
        for (const update of updates) {
          expectFacts(expectError(() => run(update), code).message, facts, update);
        }
      });
    }
    for (const { facts, updates } of warns) {
      it(`warns: ${facts.join(" ... ")}`, () => {
        for (const update of updates) expectFacts(run(update), facts, update);
      });
    }
    it("accepts safe updates", () => {
      for (const update of accepts) expect(run(update), JSON.stringify(update)).to.equal(undefined);
    });
  });
}
