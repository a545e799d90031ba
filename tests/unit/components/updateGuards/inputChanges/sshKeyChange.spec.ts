import { checkSshKeyChange } from "../../../../../components/updateGuards/inputChanges/keyRotation";
import { sampleKeys } from "../../../../support/util/sampleKeys";
import { describeGuard } from "../describeGuard";

const { pkcs1, pkcs8, sec1, openssh } = sampleKeys;
const customKey = (key: { readonly privateKey: string }, keyRotation = {}) => ({
  credentials: { sshPrivateKey: key.privateKey },
  keyRotation,
});
const withGenerations = (...sshKeyGenerations: number[]) => ({
  keyRotation: { sshKeyGenerations },
});
const distributed = {
  keyRotation: { furtherSshPublicKeys: [`${pkcs1.publicKey} me@example.net`] },
};
const restore = { snapshot: "latest" };
const finishedWith = (...hypervisorStates: object[]) => ({
  imageReference: "registry.example.net/one:7",
  sshPublicKey: openssh.publicKey,
  hypervisorStates,
});
const [healthy, unreachable] = [
  { name: "kvm1", id: 0, state: "on", hasSshKeys: true },
  { name: "kvm2", id: 1, state: "err", error: "can't be reached: no route to host" },
];
const waiting = { name: "kvm3", error: "doesn't let oneadmin in yet; run prepareCommand" };

describeGuard("the guard for oneadmin's SSH key", checkSshKeyChange, {
  rejects: [
    {
      code: "KeyNotDistributed",
      facts: ["credentials.sshPrivateKey: ", "didn't distribute it"],
      updates: [
        [{}, customKey(pkcs1)],
        [customKey(sec1), customKey(pkcs1)],
        [distributed, customKey(sec1)],
      ],
    },
    {
      code: "KeyNotDistributed",
      facts: ["didn't finish", "Keep the current key"],
      updates: [[distributed, customKey(pkcs1), {}]],
    },
    {
      code: "SshKeyRemoved",
      facts: ["credentials.sshPrivateKey: "],
      updates: [
        [customKey(pkcs1), {}],
        [customKey(pkcs1), withGenerations(2)],
      ],
    },
    {
      code: "KeyNotDistributed",
      facts: ["keyRotation.sshKeyGenerations: [2]", "didn't finish", "Deploy [1,2]"],
      updates: [[withGenerations(1, 2), withGenerations(2), {}]],
    },
    {
      code: "KeyNotDistributed",
      facts: ["because kvm2 ", "`hypervisors`"],
      updates: [
        [withGenerations(1, 2), withGenerations(2), finishedWith(healthy, unreachable)],
        [
          withGenerations(1, 2),
          withGenerations(2, 1),
          finishedWith({ name: "kvm2", id: 1, state: "off" }),
        ],
        [distributed, customKey(pkcs1), finishedWith(unreachable)],
        [
          withGenerations(1, 2),
          withGenerations(2),
          finishedWith({ ...unreachable, hasSshKeys: false }),
        ],
      ],
    },
    {
      code: "RotationHasNoEffect",
      facts: ["keyRotation.sshKeyGenerations: [1,2]", "`restore`"],
      updates: [[{ restore }, { restore, ...withGenerations(1, 2) }]],
    },
    {
      code: "RotationHasNoEffect",
      facts: ["keyRotation.sshKeyGenerations: [2]"],
      updates: [
        [
          { restore, ...withGenerations(1, 2) },
          { restore, ...withGenerations(2) },
        ],
      ],
    },
  ],
  accepts: [
    [withGenerations(1, 2), withGenerations(2)],
    [withGenerations(1, 2), withGenerations(2), finishedWith(healthy, waiting)],
    // The host received the key before it became unreachable.
    [
      withGenerations(1, 2),
      withGenerations(2),
      finishedWith(healthy, { ...unreachable, hasSshKeys: true }),
    ],
    [withGenerations(2, 1), withGenerations(2), finishedWith(unreachable)],
    [withGenerations(2, 1), withGenerations(2), {}],
    [withGenerations(1, 2), withGenerations(1, 2), {}],
    [distributed, customKey(pkcs1), finishedWith(healthy)],
    [customKey(pkcs1), customKey(pkcs1), {}],
    // The same key in another format.
    [customKey(pkcs1), customKey(pkcs8)],
    // The generated key is now passed as a custom key.
    [{}, customKey(openssh), finishedWith(healthy)],
    [{ restore }, customKey(openssh), finishedWith(healthy)],
    // A backup brings the key that matches its database.
    [withGenerations(2), { restore, ...withGenerations(2) }],
    [
      { restore, ...withGenerations(2) },
      { restore, ...withGenerations(2) },
    ],
    [{}, { credentials: { sshPrivateKey: "any" } }],
    [undefined, undefined],
  ],
});
