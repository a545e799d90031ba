import { checkBackupPassword } from "../../../../components/updateGuards/backupPassword";
import { itSays } from "../../../support/updateSteps";

const own = (password: string, formerBackupPassword?: string, repository?: object) => ({
  backup: { password, repository },
  keyRotation: { formerBackupPassword },
});
const made = (...backupPasswordGenerations: number[]) => ({
  backup: {},
  keyRotation: { backupPasswordGenerations },
});
const without = ({ keyRotation }: { readonly keyRotation: object }) => ({ keyRotation });

itSays("another password of the backups", checkBackupPassword, {
  "backup.password: is another one, and the backups have the last one; give that in keyRotation.formerBackupPassword":
    [
      [own("first"), own("second")],
      [own("first"), own("second", "third")],
    ],
  "backup.password: is left out, and the backups have it": [[own("first"), { backup: {} }]],
  "keyRotation.formerBackupPassword: is left out, and the last update didn't finish": [
    [own("second", "first"), own("second"), {}],
  ],
  "[1] would have the stack forget the password 2, which may open backups; leave [1,2], or go on with [3,1]":
    [
      [made(1, 2), made(1)],
      [made(1, 2), {}],
    ],
  "[2,1] changes no password, since `backup` has no generated one": [
    [{}, without(made(2, 1))],
    [own("first"), { ...own("first"), ...without(made(2, 1)) }],
  ],
  "": [
    [made(1), made(2, 1)],
    [made(2, 1), made(2)],
    [made(7, 6), made(7)],
    [made(2), without(made(2))],
    [made(2), { ...own("first"), ...without(made(2)) }],
    [{}, own("first")],
    [own("first"), own("first")],
    [own("first"), own("second", "first")],
    [own("second", "first"), own("second")],
    // A change that is taken back.
    [own("second", "first"), own("first"), {}],
    [own("first"), own("second", undefined, { s3: { bucket: "other" } })],
    [own("first"), {}],
    [undefined, undefined],
  ],
});
