import { exposedBackups } from "../backupReplication";
import { GuardError } from "../util";
import { type Inputs, valueAt } from "../validation";

/**
 * Rejects a deployment that lets hypervisors read the front-end's backups. An existing exposure only causes a warning,
 * and so does a first deployment from a backup, so that disaster recovery doesn't have to wait for a new bucket.
 */
export function checkExposure({ oldInputs, newInputs }: Inputs): void {
  const problem = exposedBackups(newInputs ?? {});
  if (problem === undefined || exposedBackups(oldInputs ?? {}) !== undefined) return;
  const isFirst = Object.keys(oldInputs ?? {}).length === 0;
  if (isFirst && valueAt(newInputs, ["restore"]) !== undefined) return;
  throw new GuardError("BackupsExposed", problem);
}
