import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { resolveSettings } from "../../../components/resolve";
import { markSecretArgs } from "../../../components/secretArgs";
import { isDeferred, secretInputPaths } from "../../../components/validation";
import {
  getArgsSpec,
  type ObjectSpec,
  resolveTypeRef,
} from "../../../components/validation/schema";
import type { OpenNebulaArgs } from "../../../index";
import { resolveOutput } from "../../support/pulumi/sdkInternals";
import { minimal, scenarios } from "../../support/scenarios";
import { sampleKeys } from "../../support/util/sampleKeys";

const { publicKey } = sampleKeys.openssh;

/** Returns whether a value is marked as secret. */
function isSecret(value: pulumi.Input<unknown>): Promise<boolean> {
  return pulumi.isSecret(pulumi.output(value));
}

/** Lists all strings in a value that aren't marked as secret. */
async function listPlainStrings(value: unknown): Promise<string[]> {
  if (isDeferred(value)) {
    return (await isSecret(value)) ? [] : listPlainStrings(await resolveOutput(value));
  }
  if (typeof value !== "object" || value === null) return [String(value)];
  return (await Promise.all(Object.values(value).map(listPlainStrings))).flat();
}

/** Lists the paths of a type's properties, recursively. */
function listPaths({ properties = {} }: ObjectSpec = {}, parent = ""): string[] {
  return Object.entries(properties).flatMap(([name, { $ref }]) => [
    `${parent}${name}`,
    ...($ref === undefined ? [] : listPaths(resolveTypeRef($ref), `${parent}${name}.`)),
  ]);
}

describe("inputs in the Pulumi state", () => {
  it("are secret if they are named like a password, key or token, except public keys", () => {
    const secret = listPaths(getArgsSpec()).filter((path) =>
      /(password|key|keyId|token)$/i.test(path),
    );
    const isKnown = (path: string): boolean =>
      secretInputPaths.includes(path) || /(\.hostKey|\.packageKey|^forwardSshKey)$/.test(path);
    expect(secret).not.to.be.empty;
    expect(secret.filter((path) => !isKnown(path))).to.deep.equal([]);
  });

  it("have every secret marked, whether passed as a string, Output or Promise", async () => {
    for (const defer of [String, pulumi.output, (text: string) => Promise.resolve(text)]) {
      const password = defer("canary-password-123");
      const key = defer(sampleKeys.openssh.privateKey);
      const s3 = { bucket: "bucket", accessKeyId: password, secretAccessKey: password };
      const sftp = { host: "h", user: "u", path: "/p", privateKey: key, hostKey: publicKey };
      for (const [backup, restore] of [
        [{ s3 }, { sftp }],
        [{ sftp }, { s3 }],
      ] as const) {
        const args: OpenNebulaArgs = {
          version: "7.4.0",
          image: { build: { registry: "r", username: "u", password } },
          credentials: { oneadminPassword: password, sshPrivateKey: key, sshHostKey: key },
          keyRotation: { formerBackupPassword: password },
          backup: { password, repository: backup },
          restore: { password, repository: restore },
          login: { ldap: [{ hosts: ["h"], base: "dc=a", user: "u", password }] },
        };
        for (const marked of [markSecretArgs(args), resolveSettings("one", args)]) {
          const texts = (await listPlainStrings(marked)).join();
          expect(texts)
            .to.contain("bucket")
            .and.not.to.match(/canary|PRIVATE/);
        }
      }
    }
  });

  it("have the value of a setting marked only if the setting is secret", async () => {
    const { settings = [] } = markSecretArgs(scenarios["everything"] ?? minimal);
    expect(await Promise.all(settings.map(({ value }) => isSecret(value)))).to.deep.equal([
      false,
      true,
    ]);
  });

  it("are otherwise unchanged", () => {
    expect(markSecretArgs(minimal)).to.deep.equal(minimal);
    const removal = { file: "/etc/one/oned.conf", path: "A", action: "rm", secret: true } as const;
    expect(markSecretArgs({ ...minimal, settings: [removal] }).settings).to.deep.equal([removal]);
  });
});
