import { expect } from "chai";
import fc from "fast-check";
import { refusalOf } from "../../support/refusals";
import { scenarios } from "../../support/scenarios";

const groups = Object.values(scenarios).flatMap((args) => Object.keys(args));
const members = [
  ...Object.values(scenarios).flatMap((args) =>
    Object.values(args).flatMap((group: unknown) => Object.keys(Object(group) as object)),
  ),
  ...["toString", "__proto__", "constructor"],
];

const anyValue: fc.Arbitrary<unknown> = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: "small" },
    fc.string(),
    fc.double(),
    fc.integer(),
    fc.boolean(),
    fc.constantFrom(null, undefined, NaN, "auto", "ClusterIP", "7.4", "1Gi"),
    fc.dictionary(fc.constantFrom(...members), tie("value"), { maxKeys: 4 }),
    fc.array(tie("value"), { maxLength: 3 }),
  ),
})).value;

/** Arguments of any kind: some members right, others anything at all. */
const wildArgs = fc
  .tuple(
    fc.constantFrom(...Object.values(scenarios)),
    fc.dictionary(fc.oneof(fc.constantFrom(...groups), fc.string()), anyValue, { maxKeys: 4 }),
  )
  .map(([good, wild]) => ({ ...good, ...wild }));

describe("with any arguments at all", () => {
  it("there are settings, or the same error each time, of sentences that show no secret", () => {
    const canary = "canary canary";
    const credentials = { oneadminPassword: canary, sshPrivateKey: canary, sshHostKey: canary };
    const property = fc.property(wildArgs, fc.string(), fc.boolean(), (wild, name, hasSecrets) => {
      const args = hasSecrets ? { ...wild, credentials } : wild;
      const refusal = refusalOf(args, name);
      expect(refusal).to.equal(refusalOf(args, name));
      if (refusal === "") return;
      expect(refusal).to.match(/^OpenNebula .* has (a problem|\d+ problems) in its arguments:\n/s);
      expect(refusal).not.to.contain(canary);
      for (const problem of refusal.split("\n  - ").slice(1)) {
        expect(problem).to.match(/^[^]*: [^]+[.?]$/);
      }
    });
    fc.assert(property, { numRuns: 300, seed: 7 });
  });

  it("a list may have empty places, and what has no text is refused like all others", () => {
    expect(refusalOf({ hypervisors: [undefined, { name: "kvm1" }] })).to.equal("");
    expect(refusalOf({ services: [Object.create(null), false] })).to.contain("services: is a list");
  });
});
