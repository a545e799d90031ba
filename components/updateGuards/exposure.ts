import { exposedBackups } from "../backupReplication";
import { type Inputs, valueAt } from "../validation";

/**
 * Fails a deployment that lets hypervisors read the front-end's backups, at preview already. One that did so before only gets a
 * warning, and so does one that comes from a backup: nobody can look for another bucket in an emergency.
 */
export function checkExposure({ oldInputs, newInputs }: Inputs): void {
  const problem = exposedBackups(newInputs ?? {});
  if (problem === undefined || exposedBackups(oldInputs ?? {}) !== undefined) return;
  const isFirst = Object.keys(oldInputs ?? {}).length === 0;
  if (isFirst && valueAt(newInputs, ["restore"]) !== undefined) return;
  throw new Error(problem);
}
