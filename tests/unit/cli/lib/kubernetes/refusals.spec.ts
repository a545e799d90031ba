import { expect } from "chai";
import { reasonOf } from "../../../../../cli/lib/kubernetes/responses";

describe("why no connection to a pod opens", () => {
  for (const [code, words] of [
    [404, /^the front-end's pod isn't there; .* status says why$/],
    [403, /^this user may not run commands in pods/],
    [500, /^Unexpected server response: 500$/],
  ] as const) {
    it(`is said for the status ${code}`, () => {
      expect(reasonOf(new Error(`Unexpected server response: ${code}`))).to.match(words);
    });
  }
});
