import { expect } from "chai";
import { digestOf } from "../../../../components/pod/statefulset";

describe("the digest of what is deployed", () => {
  const digest = digestOf([1, { a: { b: 1, c: [1, 2] }, d: "x" }]);

  it("is the same in whatever order the engine gives the fields, and with empty ones", () => {
    expect(digestOf([1, { d: "x", e: null, a: { c: [1, 2], b: 1 } }])).to.equal(digest);
  });

  it("is another one for other values, and for another order of a list", () => {
    expect(digestOf([1, { a: { b: 2, c: [1, 2] }, d: "x" }])).not.to.equal(digest);
    expect(digestOf([1, { a: { b: 1, c: [2, 1] }, d: "x" }])).not.to.equal(digest);
  });
});
