import { expect } from "chai";
import { isRotatingKeys } from "../../../../components/credentials/keyRotation";
import type { KeyRotation } from "../../../../index";
import { resolveTestSettings } from "../../../support/pulumi/frontEndPod";
import { buildFakePublicKey, sampleKeys } from "../../../support/util/sampleKeys";
import { describeValidation } from "../../../support/validation/problems";

describe("isRotatingKeys", () => {
  const cases: readonly (readonly [expected: boolean, KeyRotation | undefined])[] = [
    [false, undefined],
    [true, { sshKeyGenerations: [1, 2] }],
    [true, { hostKeyGenerations: [2] }],
    [true, { monitorKeyGeneration: 2 }],
    [true, { furtherHostPublicKeys: [buildFakePublicKey("host")] }],
  ];
  for (const [expected, keyRotation] of cases) {
    it(`returns ${expected} for ${JSON.stringify(keyRotation)}`, () => {
      expect(isRotatingKeys(resolveTestSettings({ keyRotation }).keyRotation)).to.equal(expected);
    });
  }
});

describeValidation("key generations", (keyRotation) => ({ keyRotation }), {
  invalid: [
    [{ sshKeyGenerations: [1, 1] }, "Invalid", "keyRotation.sshKeyGenerations"],
    [{ hostKeyGenerations: [] }, "Invalid", "keyRotation.hostKeyGenerations"],
    [{ hostKeyGenerations: [0] }, "Invalid", "keyRotation.hostKeyGenerations"],
    [{ monitorKeyGeneration: 10_000 }, "Invalid", "keyRotation.monitorKeyGeneration"],
    [{ monitorKeyGeneration: 1.5 }, "Invalid", "keyRotation.monitorKeyGeneration"],
    [
      { furtherSshPublicKeys: ["-----BEGIN RSA PRIVATE KEY-----"] },
      "Invalid",
      "keyRotation.furtherSshPublicKeys[0]",
    ],
  ],
});

describeValidation(
  "generations of user-supplied keys",
  (keyRotation) => ({ keyRotation, credentials: sampleKeys.credentials }),
  {
    valid: [{}],
    invalid: [
      [{ sshKeyGenerations: [1, 2] }, "Conflict", "keyRotation.sshKeyGenerations"],
      [{ hostKeyGenerations: [1, 2] }, "Conflict", "keyRotation.hostKeyGenerations"],
    ],
  },
);

const rotating = [2, 1];
const rotatingPasswords = {
  databasePasswordGenerations: rotating,
  backupPasswordGenerations: rotating,
};
const withGeneratedPasswords = { database: { bundled: {} }, backup: {} };
const withCustomPassword = { backup: { password: "a-given-password" } };
const credentials = { oneadminPassword: "Given-Pass-1" };

describeValidation("password rotation", (args) => args, {
  valid: [
    {
      ...withGeneratedPasswords,
      keyRotation: {
        oneadminPasswordGeneration: 3,
        serveradminGeneration: 2,
        ...rotatingPasswords,
      },
    },
    { ...withCustomPassword, keyRotation: { formerBackupPassword: "a-former-password" } },
    // The stack retains passwords that may open earlier backups.
    { keyRotation: { backupPasswordGenerations: rotating } },
    { ...withCustomPassword, keyRotation: { backupPasswordGenerations: rotating } },
    { credentials, keyRotation: { oneadminPasswordGeneration: 1 } },
  ],
  invalid: [
    [{ keyRotation: { serveradminGeneration: 0 } }, "Invalid", "keyRotation.serveradminGeneration"],
    [
      { ...withGeneratedPasswords, keyRotation: { databasePasswordGenerations: [] } },
      "Invalid",
      "keyRotation.databasePasswordGenerations",
    ],
    [
      { keyRotation: { databasePasswordGenerations: rotating } },
      "Conflict",
      "keyRotation.databasePasswordGenerations",
    ],
    [
      { ...withGeneratedPasswords, keyRotation: { formerBackupPassword: "canary-former" } },
      "Conflict",
      "keyRotation.formerBackupPassword",
    ],
    [
      { credentials, keyRotation: { oneadminPasswordGeneration: 2 } },
      "Conflict",
      "keyRotation.oneadminPasswordGeneration",
    ],
  ],
});
