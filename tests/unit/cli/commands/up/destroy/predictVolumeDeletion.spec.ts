import { expect } from "chai";
import { getVolumeOutcome } from "../../../../../../cli/commands/up/destroy/predictVolumeDeletion";

describe("getVolumeOutcome", () => {
  const type = "kubernetes:core/v1:Namespace";
  const managed = { type, inputs: { metadata: { name: "one" } } };

  it("omits a namespace that the program only reads", () => {
    const external = { type, external: true, inputs: {}, outputs: { metadata: { name: "shop" } } };
    expect(getVolumeOutcome([managed, external]).namespaces).to.deep.equal(["one"]);
  });
});
