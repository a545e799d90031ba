import { expect } from "chai";
import { publicKeyOf } from "../../../../components/credentials/publicKey";
import { sampleKeys } from "../../../support/sampleKeys";

describe("the public part of a private key", () => {
  for (const form of ["pkcs1", "pkcs8", "sec1", "openssh"] as const) {
    it(`is found in the form ${form}`, () => {
      const { privateKey, publicKey } = sampleKeys[form];
      expect(publicKeyOf(privateKey)).to.equal(publicKey);
    });
  }

  it("isn't known of what is no key, or only a part of one", () => {
    for (const text of ["any", "", sampleKeys.openssh.privateKey.slice(0, 90)]) {
      expect(publicKeyOf(text)).to.equal(undefined);
    }
  });
});
