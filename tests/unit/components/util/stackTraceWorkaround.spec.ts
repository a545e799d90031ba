import { inspect } from "node:util";
import { expect } from "chai";
import { readableStack } from "../../../../components/util/stackTraceWorkaround";

describe("the stack of an error", () => {
  const line = "    at applyHelperAsync (/project/node_modules/@pulumi";

  it("names the package's folder, which Pulumi's source maps leave out", () => {
    const error = new Error("x");
    error.stack = readableStack(
      `Error: x\n${line}/output.ts:519:25)\n    at a (/project/b.js:1:2)`,
    );
    expect(error.stack).to.contain(`${line}/pulumi/output.ts:519:25)\n    at a`);
    // With the other path, this takes all memory.
    expect(inspect(error, { colors: true })).to.contain("applyHelperAsync");
  });

  for (const path of ["/pulumi/output.js:1:2)", "/kubernetes/core/v1/secret.js:1:2)"]) {
    it(`stays as it is with ${path}`, () => {
      expect(readableStack(line + path)).to.equal(line + path);
    });
  }
});
