import type { Credentials } from "../../credentials";
import { type Scope, withHooks } from "../../kubernetes";
import { getArray, getValue, GuardError } from "../../util";
import { beforeUpdate, type HookInputs } from "../../validation";
import { hasLastUpdateFailed } from "./comparison";
import { getInput } from "./inputPath";

const credentials = [
  "oneadminPassword",
  "sshPrivateKey",
  "sshHostKey",
] satisfies (keyof Credentials)[];

/** Rejects removing `restore` if that would lose the credentials from the backup. */
export function checkRestoreRemoval({ oldInputs, newInputs, oldOutputs }: HookInputs): void {
  const hasRestore = (inputs: unknown): boolean => getInput(inputs, "restore") !== undefined;
  // After a failed update, leave this to the StatefulSet's check: the restore may never have happened.
  if (!hasRestore(oldInputs) || hasRestore(newInputs) || hasLastUpdateFailed(oldOutputs)) return;
  requireCredentials(getInput(newInputs, "credentials"));
}

/** Whether the last update finished. The component's hook sets this before the StatefulSet changes. */
export interface LastUpdate {
  hasFinished?: boolean;
}

/** Adds hooks to the StatefulSet that reject unsafe changes of `restore`, based on the deployed pod template. */
export function withRestoreGuards(scope: Scope, supplied: object, last: LastUpdate): Scope {
  const hook = beforeUpdate(`${scope.name}-restores-once`, (inputs) => {
    checkRestoredPod(inputs, supplied);
    if (last.hasFinished === true) checkRestoreWhileRunning(inputs);
  });
  return withHooks(scope, hook);
}

/** Rejects removing the restore container from the pods, unless the user supplies all credentials. */
export function checkRestoredPod({ oldInputs, newInputs }: HookInputs, supplied: object): void {
  const [before, after] = [oldInputs, newInputs].map(listInitContainers);
  // The new init containers may be unknown in a preview.
  if (after === undefined || !before?.some(isRestore) || after.some(isRestore)) return;
  requireCredentials(supplied);
}

/** Rejects an unforced restore into a running front-end, whose pod would stop and then refuse to replace the users. */
export function checkRestoreWhileRunning({ oldInputs, newInputs }: HookInputs): void {
  const statefulSets = [oldInputs, newInputs];
  const [previous, next] = statefulSets.map((set) =>
    getInitVariable(set, "restore", "RESTORE_REQUEST"),
  );
  if (typeof next !== "string" || next === previous) return;
  // Only `migrate back` lets a second migration follow the first, and the pod verifies that it has handed its data back.
  if ([String(previous), next].every((request) => / of migration-[0-9a-f]{16} in /.test(request))) {
    return;
  }
  const [wasForced, isForced] = statefulSets.map((set) =>
    getInitVariable(set, "restore", "RESTORE_FORCE"),
  );
  if (isForced === "yes") {
    if (wasForced === "yes") rejectMovedRepository(previous, next);
    return;
  }
  // Skip the check if the database changes too, because the new database may be empty.
  const [from, to] = statefulSets.map((set) =>
    ["DB_HOST", "DB_PORT", "DB_NAME"]
      .map((name) => getInitVariable(set, "prepare", name))
      .join(" "),
  );
  if (from !== to) return;
  throw new GuardError(
    "RestoreNotForced",
    "restore: this front-end is running, and a restore replaces its users, hosts and VMs. Add `force: true`, which keeps a copy of them, or revert `restore`.",
  );
}

/** Rejects changing only the repository's address while `force: true` is still set, which would restore again. */
function rejectMovedRepository(previous: unknown, next: string): void {
  const [before, after] = [String(previous), next].map((request) =>
    request.replace(/ in .+?(?= as of \S+$|$)/, ""),
  );
  if (before !== after) return;
  throw new GuardError(
    "RestoreRepeated",
    "restore: only the repository has changed, but `force: true` is still set from the last restore, so the update would replace the current users, hosts and VMs. Revert `restore.repository`, or set `restore.snapshot` to the time of the backup that you want.",
  );
}

/** Returns the init containers of a StatefulSet, or undefined if they are still unknown. */
function listInitContainers(statefulSet: unknown): unknown[] | undefined {
  const containers = getValue(statefulSet, "spec", "template", "spec", "initContainers");
  return Array.isArray(containers) ? containers : undefined;
}

function isRestore(container: unknown): boolean {
  return getValue(container, "name") === "restore";
}

/** Returns the value of the variable `OPENNEBULA_<name>` in an init container of a StatefulSet. */
export function getInitVariable(statefulSet: unknown, container: string, name: string): unknown {
  const env = getArray(findByName(listInitContainers(statefulSet), container), "env");
  return getValue(findByName(env, `OPENNEBULA_${name}`), "value");
}

function findByName(items: unknown[] | undefined, name: string): unknown {
  return items?.find((item) => getValue(item, "name") === name);
}

function requireCredentials(supplied: unknown): void {
  const missing = credentials.filter((credential) => getValue(supplied, credential) === undefined);
  if (missing.length === 0) return;
  const list = missing.map((credential) => `credentials.${credential}`).join(", ");
  throw new GuardError(
    "RestoredCredentialsLost",
    `restore: can't be removed, because it provides the backup's password and the keys that the hypervisors trust. Keep it (a completed restore isn't repeated), select another backup if the restore failed, or set ${list}.`,
  );
}
