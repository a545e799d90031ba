import { expect } from "chai";
import { publicKeyAnswer } from "../../../../../../cli/lib/evaluate/monitor/tlsInvoke";
import { settingPlaceholder } from "../../../../../../cli/lib/evaluate/resources/secrets";
import { sampleKeys } from "../../../../../support/sampleKeys";

describe("invokeGetPublicKey", () => {
  for (const form of ["pkcs1", "pkcs8", "sec1", "openssh"] as const) {
    it(`returns the real public key of a ${form} private key`, async () => {
      const { privateKey, publicKey } = sampleKeys[form];
      const input = privateKey.includes("BEGIN OPENSSH") ? "privateKeyOpenssh" : "privateKeyPem";
      const result = await publicKeyAnswer({ [input]: privateKey });
      expect(result).to.deep.equal({ publicKeyOpenssh: `${publicKey}\n` });
    });
  }

  it("returns a placeholder for the placeholder of an encrypted setting", async () => {
    const result = await publicKeyAnswer({ privateKeyPem: settingPlaceholder("sshPrivateKey") });
    expect(result).to.deep.equal({
      publicKeyOpenssh: "placeholder-for-public-key-of-sshPrivateKey",
    });
  });

  it("rejects input that isn't an unencrypted private key", async () => {
    for (const privateKeyPem of ["", "text", sampleKeys.encrypted]) {
      const result: unknown = await publicKeyAnswer({ privateKeyPem }).catch(() => "refused");
      expect(result, privateKeyPem).to.equal("refused");
    }
  });
});
