import { backupExposure, exposesBackups } from "../../backupReplication";
import { listRetainedGenerations } from "../../credentials";
import { GuardError } from "../../util";
import { formatViolation, type HookInputs, isSameAt } from "../../validation";
import { hasLastUpdateFailed } from "./comparison";
import { getInput, hasBackups, isSameInput } from "./inputPath";
import { readGenerations } from "./keyRotation";

const generations = "backupPasswordGenerations";

/** Rejects an update that could lose the only password that decrypts the backups. */
export function checkBackupPassword(inputs: HookInputs): void {
  checkGeneratedPassword(inputs);
  const { oldInputs, newInputs, oldOutputs } = inputs;
  const [previous, next] = [oldInputs, newInputs].map((args) => getInput(args, "backup.password"));
  if (previous === undefined || ![oldInputs, newInputs].every(hasBackups)) return;
  // Skip the check if the repository changes too: the new one is empty or has unrelated backups.
  if (isSameInput("backup.repository", oldInputs, newInputs) === false) return;
  if (next === undefined) {
    throw new GuardError(
      "BackupPasswordRemoved",
      "backup.password: can't be removed, because the existing backups are encrypted with it. Keep it, or also change `backup.repository`.",
    );
  }
  const [oldFallback, newFallback] = [oldInputs, newInputs].map((args) =>
    getInput(args, "keyRotation.formerBackupPassword"),
  );
  const isNew = (password: unknown): boolean => isSameAt([], previous, password) === false;
  const isReverted = isSameAt([], oldFallback, next) !== false;
  if (isNew(next) && isNew(newFallback) && !isReverted) {
    throw new GuardError(
      "BackupPasswordChanged",
      "backup.password: has changed, but the existing backups are encrypted with the previous password. Set `keyRotation.formerBackupPassword` to that password until the next backup has completed.",
    );
  }
  const isFallbackRemoved = oldFallback !== undefined && newFallback === undefined;
  if (!isFallbackRemoved || isReverted || !hasLastUpdateFailed(oldOutputs)) return;
  throw new GuardError(
    "BackupPasswordRotationUnfinished",
    "keyRotation.formerBackupPassword: can't be removed yet. The last update didn't finish, so it may be the only password that decrypts the backups. Deploy with it once more first.",
  );
}

/** Rejects new generations that would drop a password from the stack, which keeps only recent generations. */
function checkGeneratedPassword({ oldInputs, newInputs }: HookInputs): void {
  const before = readGenerations(oldInputs, generations);
  const after = readGenerations(newInputs, generations);
  const property = `keyRotation.${generations}`;
  const dropped = before.find((generation) => !listRetainedGenerations(after).includes(generation));
  if (dropped !== undefined) {
    const next = Math.max(...before) + 1;
    const violation = `would delete password ${dropped} from the stack, but backups may be encrypted with it. Keep ${JSON.stringify(before)}, or continue with ${JSON.stringify([next, ...before.slice(0, 1)])}.`;
    throw new GuardError("BackupPasswordDropped", formatViolation(property, after, violation));
  }
  const isGenerated = hasBackups(newInputs) && getInput(newInputs, "backup.password") === undefined;
  if (isGenerated || after.every((generation) => before.includes(generation))) return;
  const violation =
    "has no effect, because `backup` has no generated password. Revert it. To rotate a custom password, use `keyRotation.formerBackupPassword`.";
  throw new GuardError("RotationHasNoEffect", formatViolation(property, after, violation));
}

/** Rejects a deployment that lets hypervisors read the front-end's backups. Validation can't compare secrets and Outputs. */
export function checkBackupExposure({ newInputs }: HookInputs): void {
  if (!exposesBackups(newInputs ?? {})) return;
  throw new GuardError("BackupsExposed", `backup.repository.s3: ${backupExposure}`);
}
