import { createPrivateKey } from "node:crypto";
import { expect } from "chai";
import { generatedState, generatedValues } from "../../../../../cli/lib/adopt/generatedSecrets";
import { textAt } from "../../../../../cli/lib/util/json";
import { sampleKeys } from "../../../../support/sampleKeys";

describe("a generated secret that only the cluster has", () => {
  for (const [kind, output] of [
    ["pkcs1", "privateKeyPem"],
    ["sec1", "privateKeyPem"],
    ["openssh", "privateKeyOpenssh"],
  ] as const) {
    it(`is a whole key again, from its form ${kind}`, async () => {
      const { privateKey, publicKey } = sampleKeys[kind];
      const key = { type: "tls:index/privateKey:PrivateKey", name: "one-key", inputs: {} };
      const values = new Map([[`placeholder-for-one-key-${output}`, privateKey]]);
      const outputs = (await generatedState(key, values))?.outputs ?? {};
      const open = (name: string): string =>
        JSON.parse(textAt(outputs, name, "plaintext") ?? '""') as string;
      expect(open(output)).to.equal(privateKey);
      expect(outputs["publicKeyOpenssh"]).to.equal(`${publicKey}\n`);
      const forms = [open("privateKeyPem"), open("privateKeyPemPkcs8")].map((pem) =>
        createPrivateKey(pem).export({ type: "pkcs8", format: "pem" }),
      );
      expect(forms[0]).to.equal(forms[1]);
    });
  }

  it("is made anew if no object has it", async () => {
    const type = "random:index/randomPassword:RandomPassword";
    const lost = { type, name: "one-password", inputs: { length: 32 } };
    expect(await generatedState(lost, new Map())).to.equal(undefined);
  });

  it("is found where a Secret has nothing beside it", () => {
    const text = (of: string): string => Buffer.from(of).toString("base64");
    const inputs = {
      kind: "Secret",
      stringData: { whole: "placeholder-for-a-result", part: "key = placeholder-for-b-result" },
    };
    const live = { kind: "Secret", data: { whole: text("12:34"), part: text("key = 5") } };
    expect([...generatedValues([{ inputs, live }])]).to.deep.equal([
      ["placeholder-for-a-result", "12:34"],
    ]);
  });
});
