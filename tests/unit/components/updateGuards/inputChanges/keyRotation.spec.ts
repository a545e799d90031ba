import {
  checkKeyRotation,
  checkMonitorKeyGeneration,
  checkPasswordRotation,
} from "../../../../../components/updateGuards/inputChanges/keyRotation";
import { describeGuard } from "../describeGuard";

for (const [kind, owner] of [
  ["databasePasswordGenerations", { database: { bundled: {} } }],
  ["backupPasswordGenerations", { backup: {} }],
] as const) {
  const withGenerations = (...generations: number[]) => ({
    ...owner,
    keyRotation: { [kind]: generations },
  });
  describeGuard(`the password rotation guard for ${kind}`, checkPasswordRotation, {
    rejects: [
      {
        code: "PasswordInUse",
        facts: [`keyRotation.${kind}: [2]`, "password 1", "Deploy [2,1]"],
        updates: [[withGenerations(1), withGenerations(2)]],
      },
      {
        code: "PasswordMayBeInUse",
        facts: ["Deploy [2,1]"],
        updates: [[withGenerations(2, 1), withGenerations(2), {}]],
      },
    ],
    accepts: [
      [withGenerations(2, 1), withGenerations(2, 1), {}],
      [withGenerations(1), withGenerations(2, 1)],
      [withGenerations(2, 1), withGenerations(2)],
      [
        { keyRotation: { [kind]: [1] } },
        { backup: { enabled: false }, keyRotation: { [kind]: [2] } },
      ],
    ],
  });
}

for (const [kind, credential] of [
  ["sshKeyGenerations", "sshPrivateKey"],
  ["hostKeyGenerations", "sshHostKey"],
] as const) {
  const withGenerations = (...generations: number[]) => ({ keyRotation: { [kind]: generations } });
  const customKey = { credentials: { [credential]: "any" } };
  describeGuard(`the key rotation guard for ${kind}`, checkKeyRotation, {
    rejects: [
      {
        code: "KeyNotDistributed",
        facts: [`keyRotation.${kind}: [2]`, "had [1]", "Deploy [1,2] first"],
        updates: [
          [{}, withGenerations(2)],
          [withGenerations(1), withGenerations(2)],
        ],
      },
      {
        code: "KeyNotDistributed",
        facts: ["Deploy [1,2] first"],
        updates: [[withGenerations(1), withGenerations(2, 1)]],
      },
      {
        code: "KeyNotDistributed",
        facts: ["Deploy [1,2,3] first"],
        updates: [
          [withGenerations(1, 2), withGenerations(3)],
          [withGenerations(1, 2), withGenerations(3, 1, 2)],
        ],
      },
      {
        code: "KeyNotDistributed",
        facts: ["Deploy [2,1] first"],
        updates: [[withGenerations(2), {}]],
      },
    ],
    accepts: [
      [{}, {}],
      [{}, withGenerations(1)],
      [{}, withGenerations(1, 2)],
      [withGenerations(1), withGenerations(1, 2)],
      [withGenerations(1, 2), withGenerations(2, 1)],
      [withGenerations(1, 2), withGenerations(2)],
      [withGenerations(1, 2), withGenerations(1)],
      // A user-supplied key has no generations.
      [customKey, withGenerations(2)],
      [withGenerations(2), customKey],
      [undefined, undefined],
    ],
  });
}

const withMonitorKey = (monitorKeyGeneration: unknown) => ({
  keyRotation: { monitorKeyGeneration },
});
describeGuard("the guard for monitorKeyGeneration", checkMonitorKeyGeneration, {
  rejects: [
    {
      code: "KeyGenerationLowered",
      facts: ["keyRotation.monitorKeyGeneration", "Set it to 3, or to 4"],
      updates: [
        [withMonitorKey(3), withMonitorKey(2)],
        [withMonitorKey(3), {}],
      ],
    },
  ],
  accepts: [
    [{}, withMonitorKey(2)],
    [withMonitorKey(1), {}],
    [withMonitorKey(2), withMonitorKey(2)],
    [undefined, withMonitorKey(1)],
  ],
});
