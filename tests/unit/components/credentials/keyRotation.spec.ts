import { expect } from "chai";
import { rotates } from "../../../../components/credentials/keyRotation";
import type { KeyRotation } from "../../../../index";
import { settingsOf } from "../../../support/podParts";
import { itJudges } from "../../../support/ruleTable";
import { publicKeyNamed, sampleKeys } from "../../../support/sampleKeys";

describe("rotation of keys", () => {
  const cases: readonly (readonly [isUnderWay: boolean, KeyRotation | undefined])[] = [
    [false, undefined],
    [true, { sshKeyGenerations: [1, 2] }],
    [true, { hostKeyGenerations: [2] }],
    [true, { monitorKeyGeneration: 2 }],
    [true, { furtherHostPublicKeys: [publicKeyNamed("host")] }],
  ];
  for (const [isUnderWay, keyRotation] of cases) {
    it(`is ${isUnderWay ? "" : "not "}under way with ${JSON.stringify(keyRotation)}`, () => {
      expect(rotates(settingsOf({ keyRotation }).keyRotation)).to.equal(isUnderWay);
    });
  }
});

itJudges("generations of keys", (keyRotation) => ({ keyRotation }), {
  refused: [
    [{ sshKeyGenerations: [1, 1] }, "sshKeyGenerations: [1,1] names a generation twice; name each"],
    [{ hostKeyGenerations: [] }, "keyRotation.hostKeyGenerations: [] has no generation; name the"],
    [{ hostKeyGenerations: [0] }, "keyRotation.hostKeyGenerations: [0]"],
    [{ monitorKeyGeneration: 10_000 }, "monitorKeyGeneration: 10000 is"],
    [{ monitorKeyGeneration: 1.5 }, "monitorKeyGeneration: 1.5 is not a generation; count with wh"],
    [{ furtherSshPublicKeys: ["-----BEGIN RSA PRIVATE KEY-----"] }, "is not a public key; give"],
  ],
});

itJudges(
  "generations of the user's own keys",
  (keyRotation) => ({ keyRotation, credentials: sampleKeys.credentials }),
  {
    allowed: [{}],
    refused: [
      [
        { sshKeyGenerations: [1, 2] },
        "keyRotation.sshKeyGenerations: [1,2] has no effect while credentials.sshPrivateKey ",
      ],
      [
        { hostKeyGenerations: [1, 2] },
        "keyRotation.hostKeyGenerations: [1,2] has no effect while credentials.sshHostKey ",
      ],
    ],
  },
);

const both = [2, 1];
const twice = { databasePasswordGenerations: both, backupPasswordGenerations: both };
const places = { database: { bundled: {} }, backup: {} };
const given = { backup: { password: "a-given-password" } };
const credentials = { oneadminPassword: "Given-Pass-1" };

itJudges("rotation of passwords", (args) => args, {
  allowed: [
    {
      ...places,
      keyRotation: { oneadminPasswordGeneration: 3, serveradminGeneration: 2, ...twice },
    },
    { ...given, keyRotation: { formerBackupPassword: "a-former-password" } },
    // The stack keeps passwords that may open earlier backups.
    { keyRotation: { backupPasswordGenerations: both } },
    { ...given, keyRotation: { backupPasswordGenerations: both } },
    { credentials, keyRotation: { oneadminPasswordGeneration: 1 } },
  ],
  refused: [
    [{ keyRotation: { serveradminGeneration: 0 } }, "serveradminGeneration: 0 is not a generation"],
    [
      { ...places, keyRotation: { databasePasswordGenerations: [] } },
      "keyRotation.databasePasswordGenerations: [] has no",
    ],
    [
      { keyRotation: { databasePasswordGenerations: both } },
      "is for database.bundled, and there is none",
    ],
    [
      { ...places, keyRotation: { formerBackupPassword: "canary-former" } },
      "needs backup.password",
    ],
    [
      { credentials, keyRotation: { oneadminPasswordGeneration: 2 } },
      "while credentials.oneadminPassword gives the password",
    ],
  ],
});
