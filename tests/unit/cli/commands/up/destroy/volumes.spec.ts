import { expect } from "chai";
import { fateOf } from "../../../../../../cli/commands/up/destroy/volumes";

describe("what `destroy` deletes", () => {
  const type = "kubernetes:core/v1:Namespace";
  const own = { type, inputs: { metadata: { name: "one" } } };

  it("isn't a namespace that the program only reads", () => {
    const read = { type, external: true, inputs: {}, outputs: { metadata: { name: "shop" } } };
    expect(fateOf([own, read]).namespaces).to.deep.equal(["one"]);
  });
});
