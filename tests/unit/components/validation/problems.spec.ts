import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { Problems, errorMessage } from "../../../../components/validation/problems";

describe("problems", () => {
  const tooLong = (value: string): string | undefined =>
    value.length > 3 ? "is too long; shorten it." : undefined;
  const thrownBy = (problems: Problems) => () => {
    problems.throwIfAny("one");
  };

  it("show values of every kind, and cut long ones, so that the advice stays in sight", () => {
    expect(errorMessage("p", undefined, "x")).to.equal("p: undefined x");
    expect(errorMessage("p", { a: 1 }, "x")).to.equal('p: {"a":1} x');
    const text = errorMessage("p", "x".repeat(5000), "is too long; shorten it.");
    expect(text).to.have.length.below(200);
    expect(text).to.match(/x\.\.\. is too long; shorten it\.$/);
  });

  it("are thrown all at once, in one error that Pulumi's hosts print", () => {
    const problems = new Problems();
    problems.check("a", "abc", tooLong);
    problems.check("a", "abc", tooLong, true);
    expect(thrownBy(problems)).not.to.throw();
    problems.check("a", "abcd", tooLong);
    problems.check("b", "canary", tooLong, true);
    problems.add("c", 1, "is one; give two.");
    problems.addWithoutValue("d", "is missing; give one.");
    expect(thrownBy(problems)).to.throw(
      pulumi.InputPropertiesError,
      [
        'OpenNebula "one" has 4 problems in its arguments:',
        '  - a: "abcd" is too long; shorten it.',
        "  - b: the value (not shown) is too long; shorten it.",
        "  - c: 1 is one; give two.",
        "  - d: is missing; give one.",
      ].join("\n"),
    );
  });

  it("name no property paths, behind which the engine prints whole values", () => {
    const problems = new Problems();
    problems.add("a", 1, "is one; give two.");
    expect(thrownBy(problems))
      .to.throw(pulumi.InputPropertiesError, 'OpenNebula "one" has a problem in its arguments:')
      .with.deep.property("errors", []);
  });
});
