import { expect } from "chai";
import { warnAboutUntestedVersion } from "../../../../components/image/version";

describe("the warning about untested OpenNebula versions", () => {
  it("is absent up to the patch releases of the newest tested series", () => {
    for (const version of ["7.0", "7.2.0", "7.4", "7.5.80", "7.6.3"]) {
      expect(warnAboutUntestedVersion(version), version).to.equal(undefined);
    }
  });

  it("names newer versions and the tested one", () => {
    for (const version of ["7.7.80", "7.8", "7.10.0", "8.0"]) {
      expect(warnAboutUntestedVersion(version)).to.contain(version).and.contain("newer than 7.6");
    }
  });
});
