import { expect } from "chai";
import { hashCanonical } from "../../../../components/pod/statefulset";

describe("the rollout hash", () => {
  const digest = hashCanonical([1, { a: { b: 1, c: [1, 2] }, d: "x" }]);

  it("ignores the order of fields, and null fields", () => {
    expect(hashCanonical([1, { d: "x", e: null, a: { c: [1, 2], b: 1 } }])).to.equal(digest);
  });

  it("changes with a value, and with the order of a list", () => {
    expect(hashCanonical([1, { a: { b: 2, c: [1, 2] }, d: "x" }])).not.to.equal(digest);
    expect(hashCanonical([1, { a: { b: 1, c: [2, 1] }, d: "x" }])).not.to.equal(digest);
  });
});
