import { checkAll } from "../../../../components/updateGuards/updateChecks";
import { itSays } from "../../../support/updateSteps";

const [before, after] = [[2], [1, 2]];

itSays("several changes that are taken back", checkAll, {
  "first.\nkeyRotation.databasePasswordGenerations: [3] takes away the password 2": [
    [
      {
        database: { bundled: {} },
        keyRotation: { sshKeyGenerations: before, databasePasswordGenerations: [2] },
      },
      {
        database: { bundled: {} },
        keyRotation: { sshKeyGenerations: after, databasePasswordGenerations: [3] },
      },
    ],
  ],
  "Error: keyRotation.backupPasswordGenerations: [1] would have the stack forget the password 2": [
    [
      { backup: {}, keyRotation: { backupPasswordGenerations: [2, 1] } },
      { backup: {}, keyRotation: { backupPasswordGenerations: [1] } },
    ],
  ],
  "": [[{}, {}]],
});
