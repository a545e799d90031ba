import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { Problems, formatViolation } from "../../../../components/validation/problems";

describe("validation problems", () => {
  const tooLong = (value: string): string | undefined =>
    value.length > 3 ? "is too long; shorten it." : undefined;
  const throwIfAny = (problems: Problems) => () => {
    problems.throwIfAny("one");
  };

  it("show values of any type, and truncate long values so that the hint stays visible", () => {
    expect(formatViolation("p", undefined, "x")).to.equal("p: undefined x");
    expect(formatViolation("p", { a: 1 }, "x")).to.equal('p: {"a":1} x');
    const text = formatViolation("p", "x".repeat(5000), "is too long; shorten it.");
    expect(text).to.have.length.below(200);
    expect(text).to.match(/x\.\.\. is too long; shorten it\.$/);
  });

  for (const [value, suggestion, shown] of [
    ["7Große_Tür", "grosse-tur", "[secret]"],
    ["https://canary.example/a", "canary.example", "[secret]"],
    ["10.0.0.1", "10.0.0.1/32", "[secret]"],
    ["http://canary:0", "http://", '"http://"'],
    ["canary", "linux/amd64", '"linux/amd64"'],
  ]) {
    it(`suggest ${shown} for the secret ${value}`, () => {
      const problems = new Problems(true);
      for (const isSecret of [true, false]) {
        problems.check("p", value, () => `Use "${suggestion}".`, isSecret);
      }
      expect(problems.all).to.deep.equal(Array(2).fill(`p: the value (not shown) Use ${shown}.`));
    });
  }

  it("are thrown together in one InputPropertiesError", () => {
    const problems = new Problems();
    problems.check("a", "abc", tooLong);
    problems.check("a", "abc", tooLong, true);
    expect(throwIfAny(problems)).not.to.throw();
    problems.check("a", "abcd", tooLong);
    problems.check("b", "canary", tooLong, true);
    problems.add("c", 1, "is one; give two.");
    problems.addWithoutValue("d", "is missing; give one.");
    expect(throwIfAny(problems)).to.throw(
      pulumi.InputPropertiesError,
      [
        'OpenNebula "one" has 4 invalid inputs:',
        '  - a: "abcd" is too long; shorten it.',
        "  - b: the value (not shown) is too long; shorten it.",
        "  - c: 1 is one; give two.",
        "  - d: is missing; give one.",
      ].join("\n"),
    );
  });

  it("leave the error's property list empty, because the engine would print the values", () => {
    const problems = new Problems();
    problems.add("a", 1, "is one; give two.");
    expect(throwIfAny(problems))
      .to.throw(pulumi.InputPropertiesError, 'OpenNebula "one" has 1 invalid input:')
      .with.deep.property("errors", []);
  });
});
