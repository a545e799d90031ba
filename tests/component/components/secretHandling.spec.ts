import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../index";
import { deploy } from "../../support/mocks";
import { canaries, minimal } from "../../support/scenarios";
import { withRevealedSecrets } from "../../support/util/jsonPath";
import { sampleKeys } from "../../support/util/sampleKeys";

// Returns a line from the middle of a key, which any leak would contain regardless of escaping.
const getMiddleLine = (key: string): string => key.split("\n")[2] ?? "";

const args: OpenNebulaArgs = {
  ...minimal,
  image: {
    build: { registry: "localhost:5000", username: "u", password: canaries.registryPassword },
  },
  expose: { type: "LoadBalancer" },
  tproxy: { enabled: true },
  credentials: { oneadminPassword: canaries.oneadminPassword, ...sampleKeys.credentials },
  database: { host: "db", existingSecret: "db-login" },
  settings: [
    { file: "/etc/one/a.conf", path: "A", value: canaries.secretSetting, secret: true },
    { file: "/etc/one/a.conf", path: "B", value: "open" },
  ],
};

const suppliedSecrets = [
  ...Object.values(canaries),
  getMiddleLine(sampleKeys.pkcs1.privateKey),
  getMiddleLine(sampleKeys.openssh.privateKey),
];
function expectNone(text: string, secrets: readonly string[]): void {
  for (const secret of secrets) expect(text.includes(secret), secret).to.equal(false);
}

describe("secrets", () => {
  for (const [kind, defer] of [
    ["plain strings", (value: string) => value],
    ["Pulumi secrets", (value: string) => pulumi.secret(value)],
    ["non-secret Outputs", (value: string) => pulumi.output(value)],
  ] as const) {
    it(`passed as ${kind} are marked as secret in every resource`, async () => {
      const credentials = {
        oneadminPassword: defer(canaries.oneadminPassword),
        sshPrivateKey: defer(sampleKeys.pkcs1.privateKey),
        sshHostKey: defer(sampleKeys.openssh.privateKey),
      };
      const { errors, resources, warnings } = await deploy({ ...args, credentials });
      expect(errors).to.deep.equal([]);
      expectNone(JSON.stringify(resources.map(({ inputs }) => inputs)), suppliedSecrets);
      expectNone(warnings.join(), suppliedSecrets);
    });
  }

  it("are present in the unmasked inputs, which shows that the search works", async () => {
    const { resources } = await deploy(args);
    const all = JSON.stringify(
      resources.map(({ revealedInputs }) => withRevealedSecrets(revealedInputs)),
    );
    for (const secret of suppliedSecrets) expect(all.includes(secret), secret).to.equal(true);
  });

  it("don't appear in errors about other inputs", async () => {
    const { errors } = await deploy({ ...args, hostname: pulumi.output("a b") });
    expect(errors).not.to.deep.equal([]);
    expectNone(errors.join(), suppliedSecrets);
  });
});
