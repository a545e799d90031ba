import { expect } from "chai";
import { describeConnectionError } from "../../../../../cli/lib/kubernetes/apiResponsesAndErrors";

describe("describeConnectionError", () => {
  for (const [code, expected] of [
    [404, /^the front-end's pod doesn't exist\. Run .* status/],
    [403, /^the current user can't run commands in pods .*pods\/exec/],
    [500, /^Unexpected server response: 500$/],
  ] as const) {
    it(`explains an exec request that is rejected with status ${code}`, () => {
      expect(describeConnectionError(new Error(`Unexpected server response: ${code}`))).to.match(
        expected,
      );
    });
  }
});
