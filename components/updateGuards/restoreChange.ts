import { type Scope, withHooks } from "../kubernetes";
import { beforeUpdate, type Inputs, valueAt } from "../validation";
import { hasFailed } from "./lastDeployment";

const credentials = ["oneadminPassword", "sshPrivateKey", "sshHostKey"] as const;

/** Fails an update that would lose the credentials that came with a backup, at preview already. */
export function checkRestoreRemoval({ oldInputs, newInputs, oldOutputs }: Inputs): void {
  const restores = (inputs: unknown): boolean => valueAt(inputs, ["restore"]) !== undefined;
  // A restore that failed may have brought nothing; the StatefulSet shows that.
  if (!restores(oldInputs) || restores(newInputs) || hasFailed(oldOutputs)) return;
  refuseWithout(valueAt(newInputs, ["credentials"]));
}

/** Whether the last update finished, as the component's hook finds out before the StatefulSet changes. */
export interface LastUpdate {
  hasFinished?: boolean;
}

/** The scope of the StatefulSet, which shows what only pods know: whether there were credentials of a backup. */
export function keepingRestored(scope: Scope, given: object, last: LastUpdate): Scope {
  const hook = beforeUpdate(`${scope.name}-restores-once`, (inputs) => {
    checkRestoredPod(inputs, given);
    if (last.hasFinished === true) checkRestoreOfRunning(inputs);
  });
  return withHooks(scope, hook);
}

/** Fails an update of a StatefulSet whose pods have the credentials of a backup, unless the user gives them. */
export function checkRestoredPod({ oldInputs, newInputs }: Inputs, given: object): void {
  const [before, after] = [oldInputs, newInputs].map(containersIn);
  // A preview may not know all of the next one.
  if (after === undefined || !before?.some(isRestore) || after.some(isRestore)) return;
  refuseWithout(given);
}

/** Fails an update that restores a backup to a front-end that runs: its pod would stop, and then refuse to replace the users. */
export function checkRestoreOfRunning({ oldInputs, newInputs }: Inputs): void {
  const [before, after] = [oldInputs, newInputs].map((one) => containersIn(one)?.find(isRestore));
  const [former, next] = [before, after].map((one) => variableOf(one, "RESTORE_REQUEST"));
  if (typeof next !== "string" || next === former) return;
  const [wasForced, isForced] = [before, after].map((one) => variableOf(one, "RESTORE_FORCE"));
  if (isForced === "yes") {
    if (wasForced === "yes") refuseMovedPlace(former, next);
    return;
  }
  // Another database may be empty.
  const [from, to] = [oldInputs, newInputs].map((one) => {
    const prepare = containersIn(one)?.find((container) => nameOf(container) === "prepare");
    return ["DB_HOST", "DB_PORT", "DB_NAME"].map((key) => variableOf(prepare, key)).join(" ");
  });
  if (from !== to) return;
  throw new Error(
    "restore: this front-end runs, and a restore replaces its users, hosts and virtual machines; add `force: true`, which keeps a copy of them, or leave `restore` as it was.",
  );
}

/** Fails where people only follow a store to its new address: what has forced the last restore would force another one. */
function refuseMovedPlace(former: unknown, next: string): void {
  const [before, after] = [String(former), next].map((one) =>
    one.replace(/ in .+?(?= as of \S+$|$)/, ""),
  );
  if (before !== after) return;
  throw new Error(
    "restore: only the place of the backup has changed, and `force: true` is left from the last restore, so this one would replace today's users, hosts and virtual machines; leave `restore.repository` as it was, or name the time of the wanted backup in `restore.snapshot`.",
  );
}

/** The containers that run before others; undefined if they aren't known yet. */
export function containersIn(statefulSet: unknown): unknown[] | undefined {
  const found = valueAt(statefulSet, ["spec", "template", "spec", "initContainers"]);
  return Array.isArray(found) ? found : undefined;
}

function isRestore(container: unknown): boolean {
  return nameOf(container) === "restore";
}

function nameOf(value: unknown): unknown {
  return valueAt(value, ["name"]);
}

/** Returns the value of a container's variable, whose name is given without the prefix `OPENNEBULA_`. */
export function variableOf(container: unknown, name: string): unknown {
  const all = valueAt(container, ["env"]);
  const found: unknown = Array.isArray(all)
    ? all.find((one) => nameOf(one) === `OPENNEBULA_${name}`)
    : undefined;
  return valueAt(found, ["value"]);
}

function refuseWithout(given: unknown): void {
  const missing = credentials.filter((credential) => valueAt(given, [credential]) === undefined);
  if (missing.length === 0) return;
  const list = missing.map((credential) => `credentials.${credential}`).join(", ");
  throw new Error(
    `restore: is left out, and with it the backup's password and keys, which hypervisors know; leave it in, since it does nothing more, name another backup if it has failed, or give ${list}.`,
  );
}
