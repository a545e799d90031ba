import { getExposedBackupsWarning } from "../../backupReplication";
import { GuardError } from "../../util";
import { type HookInputs, valueAt } from "../../validation";

/**
 * Rejects a deployment that lets hypervisors read the front-end's backups. An existing exposure only causes a warning,
 * and so does a first deployment from a backup, so that disaster recovery doesn't have to wait for a new bucket.
 */
export function checkBackupExposure({ oldInputs, newInputs }: HookInputs): void {
  const problem = getExposedBackupsWarning(newInputs ?? {});
  if (problem === undefined || getExposedBackupsWarning(oldInputs ?? {}) !== undefined) return;
  const isFirst = Object.keys(oldInputs ?? {}).length === 0;
  if (isFirst && valueAt(newInputs, ["restore"]) !== undefined) return;
  throw new GuardError("BackupsExposed", problem);
}
