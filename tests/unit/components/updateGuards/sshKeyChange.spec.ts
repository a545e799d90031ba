import { checkSshKeyChange } from "../../../../components/updateGuards/sshKeyChange";
import { sampleKeys } from "../../../support/sampleKeys";
import { itSays } from "../../../support/updateSteps";

const { pkcs1, pkcs8, sec1, openssh } = sampleKeys;
const own = (key: { readonly privateKey: string }, keyRotation = {}) => ({
  credentials: { sshPrivateKey: key.privateKey },
  keyRotation,
});
const having = (...sshKeyGenerations: number[]) => ({ keyRotation: { sshKeyGenerations } });
const announced = { keyRotation: { furtherSshPublicKeys: [`${pkcs1.publicKey} me@example.net`] } };
const restore = { snapshot: "latest" };
const cameUp = (...hypervisorStates: object[]) => ({
  imageReference: "registry.example.net/one:7",
  sshPublicKey: openssh.publicKey,
  hypervisorStates,
});
const [well, away] = [
  { name: "kvm1", id: 0, state: "on" },
  { name: "kvm2", id: 1, state: "err", error: "can't be reached: no route to host" },
];
const waiting = { name: "kvm3", error: "doesn't let oneadmin in yet; run prepareCommand" };

itSays("a change of oneadmin's SSH key", checkSshKeyChange, {
  "credentials.sshPrivateKey: hypervisors may not know this key, since the last deployment didn't announce it":
    [
      [{}, own(pkcs1)],
      [own(sec1), own(pkcs1)],
      [announced, own(sec1)],
    ],
  "since the last update didn't finish; keep the one in use": [[announced, own(pkcs1), {}]],
  "credentials.sshPrivateKey: is left out, and hypervisors don't know the key that would be made": [
    [own(pkcs1), {}],
    [own(pkcs1), having(2)],
  ],
  "keyRotation.sshKeyGenerations: [2] puts a key in use that hypervisors may not know, since the last update didn't finish; deploy [1,2] once more first.":
    [[having(1, 2), having(2), {}]],
  "since kvm2 couldn't get it and must come back, or leave `hypervisors`": [
    [having(1, 2), having(2), cameUp(well, away)],
    [having(1, 2), having(2, 1), cameUp({ name: "kvm2", id: 1, state: "off" })],
    [announced, own(pkcs1), cameUp(away)],
    [having(1, 2), having(2), cameUp({ ...away, hasSshKeys: false })],
  ],
  "keyRotation.sshKeyGenerations: [1,2] changes no key, since the front-end has that of the backup":
    [[{ restore }, { restore, ...having(1, 2) }]],
  "[2] changes no key": [
    [
      { restore, ...having(1, 2) },
      { restore, ...having(2) },
    ],
  ],
  "": [
    [having(1, 2), having(2)],
    [having(1, 2), having(2), cameUp(well, waiting)],
    // It got the key before it was away.
    [having(1, 2), having(2), cameUp(well, { ...away, hasSshKeys: true })],
    [having(2, 1), having(2), cameUp(away)],
    [having(2, 1), having(2), {}],
    [having(1, 2), having(1, 2), {}],
    [announced, own(pkcs1), cameUp(well)],
    [own(pkcs1), own(pkcs1), {}],
    // The same key in another form.
    [own(pkcs1), own(pkcs8)],
    // The key that was made is given as one's own.
    [{}, own(openssh), cameUp(well)],
    [{ restore }, own(openssh), cameUp(well)],
    // A backup brings the key that belongs to its database.
    [having(2), { restore, ...having(2) }],
    [
      { restore, ...having(2) },
      { restore, ...having(2) },
    ],
    [{}, { credentials: { sshPrivateKey: "any" } }],
    [undefined, undefined],
  ],
});
