import { expect } from "chai";
import * as fc from "fast-check";
import { scenarios } from "../../support/scenarios";
import { expectProblems, validate } from "../../support/validation/problems";

const inputNames = Object.values(scenarios).flatMap((args) => Object.keys(args));
const propertyNames = [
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
    fc.dictionary(fc.constantFrom(...propertyNames), tie("value"), { maxKeys: 4 }),
    fc.array(tie("value"), { maxLength: 3 }),
  ),
})).value;

/** The inputs of a valid scenario, with some replaced by arbitrary values. */
const fuzzedArgs = fc
  .tuple(
    fc.constantFrom(...Object.values(scenarios)),
    fc.dictionary(fc.oneof(fc.constantFrom(...inputNames), fc.string()), anyValue, { maxKeys: 4 }),
  )
  .map(([valid, wild]) => ({ ...valid, ...wild }));

describe("validation of fuzzed inputs", () => {
  it("succeeds, or deterministically reports complete messages without secrets", async () => {
    const canary = "canary canary";
    const credentials = { oneadminPassword: canary, sshPrivateKey: canary, sshHostKey: canary };
    const property = fc.property(
      fuzzedArgs,
      fc.string(),
      fc.boolean(),
      (fuzzed, name, hasSecrets) => {
        const args = hasSecrets ? { ...fuzzed, credentials } : fuzzed;
        const problems = validate(args, name);
        expect(problems).to.deep.equal(validate(args, name));
        for (const { message } of problems) {
          expect(message)
            .to.match(/^[^]*: [^]+[.?]$/)
            .and.not.to.contain(canary);
        }
      },
    );
    await fc.assert(property, { numRuns: 300, seed: 7 });
  });

  it("ignores undefined list elements, and rejects an object that has no toString", () => {
    expectProblems(validate({ hypervisors: [undefined, { name: "kvm1" }] }));
    expectProblems(validate({ services: [Object.create(null), false] }), [
      "TypeInvalid",
      "services",
    ]);
  });
});
