import { expect } from "chai";
import { compareVersions, isAtLeast } from "../../../../components/util";

describe("version comparison", () => {
  it("compares each component numerically, and treats a missing one as 0", () => {
    const steps = ["7.2 7.10", "7.9.9 7.10", "7.4 7.4.1", "7.4.9 7.4.10", "9.9.9 10.0"];
    for (const [older = "", newer = ""] of steps.map((step) => step.split(" "))) {
      expect(compareVersions(older, newer), `${older} ${newer}`).to.be.lessThan(0);
      expect(compareVersions(newer, older)).to.be.greaterThan(0);
      expect([isAtLeast(newer, older), isAtLeast(older, newer)]).to.deep.equal([true, false]);
    }
    expect(compareVersions("7.4", "7.4.0")).to.equal(0);
    expect(isAtLeast("7.4", "7.4.0")).to.equal(true);
  });
});
