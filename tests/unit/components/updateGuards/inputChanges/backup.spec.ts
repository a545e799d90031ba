import { checkBackupPassword } from "../../../../../components/updateGuards/inputChanges/backup";
import { describeGuard } from "../describeGuard";

const custom = (password: string, formerBackupPassword?: string, repository?: object) => ({
  backup: { password, repository },
  keyRotation: { formerBackupPassword },
});
const generated = (...backupPasswordGenerations: number[]) => ({
  backup: {},
  keyRotation: { backupPasswordGenerations },
});
const withoutBackup = ({ keyRotation }: { readonly keyRotation: object }) => ({
  backup: { enabled: false },
  keyRotation,
});

describeGuard("the backup password guard", checkBackupPassword, {
  rejects: [
    {
      code: "BackupPasswordChanged",
      facts: ["backup.password: ", "keyRotation.formerBackupPassword"],
      updates: [
        [custom("first"), custom("second")],
        [custom("first"), custom("second", "third")],
      ],
    },
    {
      code: "BackupPasswordRemoved",
      facts: ["backup.password: "],
      updates: [[custom("first"), {}]],
    },
    {
      code: "BackupPasswordRotationUnfinished",
      facts: ["keyRotation.formerBackupPassword: "],
      updates: [[custom("second", "first"), custom("second"), {}]],
    },
    {
      code: "BackupPasswordDropped",
      facts: ["password 2", "Keep [1,2]", "[3,1]"],
      updates: [
        [generated(1, 2), generated(1)],
        [generated(1, 2), {}],
      ],
    },
    {
      code: "RotationHasNoEffect",
      facts: ["backupPasswordGenerations: [2,1]"],
      updates: [
        [{}, withoutBackup(generated(2, 1))],
        [custom("first"), { ...custom("first"), keyRotation: generated(2, 1).keyRotation }],
      ],
    },
  ],
  accepts: [
    [generated(1), generated(2, 1)],
    [generated(2, 1), generated(2)],
    [generated(7, 6), generated(7)],
    [generated(2), withoutBackup(generated(2))],
    [generated(2), { ...custom("first"), keyRotation: generated(2).keyRotation }],
    [{}, custom("first")],
    [custom("first"), custom("first")],
    [custom("first"), custom("second", "first")],
    [custom("second", "first"), custom("second")],
    // Reverts a change.
    [custom("second", "first"), custom("first"), {}],
    [custom("first"), custom("second", undefined, { s3: { bucket: "other" } })],
    [custom("first"), { backup: { enabled: false } }],
    [undefined, undefined],
  ],
});
