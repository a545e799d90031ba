import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { isOutput } from "../../../../components/util";

describe("output checks that don't load the SDK", () => {
  it("isOutput agrees with Output.isInstance", () => {
    const outputs = [pulumi.output(1), pulumi.secret("a"), pulumi.output({ a: 1 }).a];
    const others = [undefined, null, "apply", [], { apply: true }, () => 1, Promise.resolve(1)];
    for (const value of [...outputs, ...others]) {
      expect(isOutput(value)).to.equal(pulumi.Output.isInstance(value));
    }
  });
});
