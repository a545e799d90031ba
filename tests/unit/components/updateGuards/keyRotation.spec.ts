import {
  checkKeyRotation,
  checkPasswordRotation,
} from "../../../../components/updateGuards/keyRotation";
import { itSays } from "../../../support/updateSteps";

for (const [kind, place] of [
  ["databasePasswordGenerations", { database: { bundled: {} } }],
  ["backupPasswordGenerations", { backup: {} }],
] as const) {
  const having = (...generations: number[]) => ({ ...place, keyRotation: { [kind]: generations } });
  itSays(`a change of ${kind}`, checkPasswordRotation, {
    [`keyRotation.${kind}: [2] takes away the password 1, which is in use until the next one is; deploy [2,1] first.`]:
      [[having(1), having(2)]],
    "takes away a password that may be in use, since the last update didn't finish; deploy [2,1] once more first.":
      [[having(2, 1), having(2), {}]],
    "": [
      [having(2, 1), having(2, 1), {}],
      [having(1), having(2, 1)],
      [having(2, 1), having(2)],
      [{ keyRotation: { [kind]: [1] } }, { keyRotation: { [kind]: [2] } }],
    ],
  });
}

for (const [kind, credential] of [
  ["sshKeyGenerations", "sshPrivateKey"],
  ["hostKeyGenerations", "sshHostKey"],
] as const) {
  const having = (...generations: number[]) => ({ keyRotation: { [kind]: generations } });
  const own = { credentials: { [credential]: "any" } };
  itSays(`a change of ${kind}`, checkKeyRotation, {
    [`keyRotation.${kind}: [2] puts a key in use that hypervisors haven't got, since the last deployment had [1]; deploy [1,2] first.`]:
      [
        [{}, having(2)],
        [having(1), having(2)],
      ],
    "deploy [1,2] first.": [[having(1), having(2, 1)]],
    "deploy [1,2,3] first.": [
      [having(1, 2), having(3)],
      [having(1, 2), having(3, 1, 2)],
    ],
    "deploy [2,1] first.": [[having(2), {}]],
    "": [
      [{}, {}],
      [{}, having(1)],
      [{}, having(1, 2)],
      [having(1), having(1, 2)],
      [having(1, 2), having(2, 1)],
      [having(1, 2), having(2)],
      [having(1, 2), having(1)],
      // The user's own key has no generations.
      [own, having(2)],
      [having(2), own],
      [undefined, undefined],
    ],
  });
}
