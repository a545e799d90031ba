import { createPrivateKey } from "node:crypto";
import { expect } from "chai";
import {
  buildGeneratedState,
  recoverGeneratedValues,
} from "../../../../../../cli/lib/adopt/providerState/secrets";
import { getString } from "../../../../../../cli/lib/util/json";
import { useTools } from "../../../../../support/mocha/tools";
import { sampleKeys } from "../../../../../support/util/sampleKeys";
import { TestCa } from "../../../../../support/util/testCa";

describe("recovery of generated secrets from the cluster", () => {
  for (const [kind, output] of [
    ["pkcs1", "privateKeyPem"],
    ["sec1", "privateKeyPem"],
    ["openssh", "privateKeyOpenssh"],
  ] as const) {
    it(`rebuilds all outputs of a private key from its ${kind} encoding`, async () => {
      const { privateKey, publicKey } = sampleKeys[kind];
      const key = { type: "tls:index/privateKey:PrivateKey", name: "one-key", inputs: {} };
      const values = new Map([[`placeholder-for-one-key-${output}`, privateKey]]);
      const outputs = (await buildGeneratedState(key, values))?.outputs ?? {};
      const readSecret = (name: string): string =>
        JSON.parse(getString(outputs, name, "plaintext") ?? '""') as string;
      expect(readSecret(output)).to.equal(privateKey);
      expect(outputs["publicKeyOpenssh"]).to.equal(`${publicKey}\n`);
      const forms = [readSecret("privateKeyPem"), readSecret("privateKeyPemPkcs8")].map((pem) =>
        createPrivateKey(pem).export({ type: "pkcs8", format: "pem" }),
      );
      expect(forms[0]).to.equal(forms[1]);
    });
  }

  describe("with a certificate", () => {
    useTools("openssl", "bash");

    it("rebuilds a self-signed certificate only together with its key", async () => {
      const files = await new TestCa().issue(["one-database"]);
      const inputs = { privateKeyPem: "placeholder-for-one-tls-privateKeyPem", dnsNames: ["db"] };
      const resource = { type: "tls:index/selfSignedCert:SelfSignedCert", name: "one-tls", inputs };
      const values = new Map([["placeholder-for-one-tls-certPem", files["tls.crt"]]]);
      expect(await buildGeneratedState(resource, values)).to.equal(undefined);
      values.set(inputs.privateKeyPem, files["tls.key"]);
      const outputs = (await buildGeneratedState(resource, values))?.outputs ?? {};
      expect(outputs).to.deep.include({ certPem: files["tls.crt"], dnsNames: ["db"] });
      expect(getString(outputs, "privateKeyPem", "plaintext")).to.equal(
        JSON.stringify(files["tls.key"]),
      );
    });
  });

  it("returns no state for a password that no Secret contains", async () => {
    const type = "random:index/randomPassword:RandomPassword";
    const lost = { type, name: "one-password", inputs: { length: 32 } };
    expect(await buildGeneratedState(lost, new Map())).to.equal(undefined);
  });

  it("recovers a value only where a placeholder is the entire Secret value", () => {
    const toBase64 = (plain: string): string => Buffer.from(plain).toString("base64");
    const inputs = {
      kind: "Secret",
      stringData: { whole: "placeholder-for-a-result", part: "key = placeholder-for-b-result" },
    };
    const live = { kind: "Secret", data: { whole: toBase64("12:34"), part: toBase64("key = 5") } };
    expect([...recoverGeneratedValues([{ inputs, live }])]).to.deep.equal([
      ["placeholder-for-a-result", "12:34"],
    ]);
  });
});
