import { expect } from "chai";
import { joinedContainerParts } from "../../../../components/pod/part";

describe("what several features give to one container", () => {
  const probe = { exec: { command: ["true"] } };

  it("is all there, in their order", () => {
    const env = [{ name: "A" }, { name: "B" }];
    const parts = [
      { env: [{ name: "A" }] },
      undefined,
      { env: [{ name: "B" }], livenessProbe: probe },
    ];
    const joined = joinedContainerParts(parts);
    expect(joined).to.deep.equal({ env, volumeMounts: [], livenessProbe: probe });
  });

  it("can't be the same probe twice", () => {
    const parts = [{ readinessProbe: probe }, { readinessProbe: probe }];
    expect(() => joinedContainerParts(parts)).to.throw("Two features give the pod readinessProbe");
  });
});
