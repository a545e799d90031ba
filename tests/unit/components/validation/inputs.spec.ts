import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { isDeferred } from "../../../../components/validation/deferred";
import { checkInput } from "../../../../components/validation/inputs";
import { Problems, type Rule } from "../../../../components/validation/problems";
import { isKnown, unknownUntilUpdate, valueOf } from "../../../support/settle";

const short: Rule<string> = (value) => (value.length > 3 ? "is too long; shorten it." : undefined);
const open = 'p: "abcd" is too long; shorten it.';
const hidden = "p: the value (not shown) is too long; shorten it.";

/** What becomes of an input: its value or the message of its failure, whether it is secret, and what is collected. */
async function outcome(input: pulumi.Input<string>, isSecret?: boolean): Promise<unknown[]> {
  const problems = new Problems();
  const checked = checkInput(problems, "p", input, { rule: short, isSecret });
  const found = await valueOf(checked).catch((error: unknown) =>
    error instanceof Error ? error.message : "",
  );
  const isFailed = found === open || found === hidden;
  const isMarked = !isFailed && (await pulumi.isSecret(pulumi.output(checked)));
  return [found, isMarked, ...problems.all];
}

describe("input check", () => {
  it("tells deferred values from plain ones", () => {
    expect(
      [pulumi.output("a"), Promise.resolve("a"), "a", undefined].map(isDeferred),
    ).to.deep.equal([true, true, false, false]);
  });

  // A plain value is judged at once; a deferred one when it is known, and what uses it waits for that.
  for (const [what, input, expected, isSecret] of [
    ["a good value", "abc", ["abc", false]],
    ["a bad value", "abcd", ["abcd", false, open]],
    ["a good Output", pulumi.output("abc"), ["abc", false]],
    ["a bad Output", pulumi.output("abcd"), [open, false]],
    ["a good Promise", Promise.resolve("abc"), ["abc", false]],
    ["a bad Promise", Promise.resolve("abcd"), [open, false]],
    ["a good secret", pulumi.secret("abc"), ["abc", true]],
    ["a bad secret", pulumi.secret("canary"), [hidden, false]],
    ["a plain value for a secret", "abc", ["abc", true], true],
    ["an Output for a secret", pulumi.output("abc"), ["abc", true], true],
    ["a bad value for a secret", "canary", ["canary", true, hidden], true],
    ["a bad Output for a secret", pulumi.output("canary"), [hidden, false], true],
  ] as const) {
    it(`knows what to do with ${what}`, async () => {
      expect(await outcome(input, isSecret)).to.deep.equal(expected);
    });
  }

  it("says nothing of a value that is unknown at preview", async () => {
    const problems = new Problems();
    const gated = checkInput(problems, "p", unknownUntilUpdate(), short);
    expect(await isKnown(pulumi.output(gated))).to.equal(false);
    expect(problems.all).to.deep.equal([]);
  });

  it("refuses an Output that turns out to be no text", async () => {
    for (const value of [5, undefined, null, { a: 1 }]) {
      const input = pulumi.output<unknown>(value) as pulumi.Output<string>;
      const failure = await valueOf(checkInput(new Problems(), "p", input, short)).catch(String);
      expect(failure).to.match(/p: .*is not a text; give one/);
    }
  });
});
