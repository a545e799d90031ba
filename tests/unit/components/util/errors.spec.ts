import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { CodedError } from "../../../../components/util";
import { ValidationError } from "../../../../components/validation";

describe("an error for users", () => {
  it("is a RunError to the installed SDK, and keeps its class", () => {
    const invalid = new ValidationError("x", []);
    for (const error of [invalid, new CodedError("Test", "x")]) {
      expect(pulumi.RunError.isInstance(error)).to.equal(true);
    }
    expect(invalid).to.be.instanceOf(pulumi.InputPropertiesError);
  });

  it("keeps its message when the SDK serializes it, and lets a program change the message", async () => {
    const error = new CodedError("Test", "x");
    await Promise.allSettled([
      pulumi.runtime.serializeProperties("test", { spec: Promise.reject(error) }),
    ]);
    error.message = `staging: ${error.message}`;
    expect(error.message).to.equal("staging: x");
  });
});
