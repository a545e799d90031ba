import { credentialsMount } from "../configuration";
import { describeAdoption, findLive, getHeadlessName, type LiveFrontEnd } from "../kubernetes";
import { getArray, getString, getValue, GuardError, packageName } from "../util";
import { type HookInputs } from "../validation";
import { getInitVariable } from "./inputChanges/restore";

/** Rejects a component that is new to the state while its front-end runs: the update would give it new keys. */
export async function rejectSecondOwner(frontEnd: LiveFrontEnd): Promise<void> {
  const namespace = await findRunningFrontEnd(frontEnd);
  if (namespace === undefined) return;
  throw new GuardError(
    "FrontEndAlreadyExists",
    `Front-end ${frontEnd.name} already exists in namespace ${namespace}, but not in the state of this stack. ` +
      `An update would replace its passwords and keys, or delete it. ${describeAdoption()}`,
  );
}

/**
 * Rejects creating the headless Service of a running front-end. No input replaces that Service, so Pulumi is about to
 * replace every object, which happens if it concludes that the provider points to another cluster.
 */
export async function rejectRecreation(frontEnd: LiveFrontEnd, inputs: unknown): Promise<void> {
  const service = getHeadlessName(frontEnd.name);
  const isService =
    getString(inputs, "kind") === "Service" && getString(inputs, "metadata", "name") === service;
  if (!isService || (await findLive(frontEnd, "Service", service)).status !== "found") return;
  const namespace = await findRunningFrontEnd(frontEnd);
  if (namespace === undefined) return;
  throw new GuardError(
    "FrontEndRecreated",
    `Pulumi plans to recreate the objects of front-end ${frontEnd.name}, which is running in namespace ${namespace}. ` +
      "This happens if the address or the CA in the provider's kubeconfig changes. Deploy once with the previous kubeconfig and the provider's `clusterIdentifier` set, then change the kubeconfig. " +
      "For the default provider, `npx opennebula-kubernetes up` updates the state instead.",
  );
}

/** Returns the namespace of the front-end's StatefulSet, if that exists and isn't terminating. */
async function findRunningFrontEnd(frontEnd: LiveFrontEnd): Promise<string | undefined> {
  const { object } = await findLive(frontEnd, "StatefulSet", frontEnd.name);
  const manager = getString(object, "metadata", "labels", "app.kubernetes.io/managed-by");
  const isTerminating = getString(object, "metadata", "deletionTimestamp") !== undefined;
  return manager === packageName && !isTerminating
    ? getString(object, "metadata", "namespace")
    : undefined;
}

/**
 * Rejects an update from a state that is older than the front-end, as after restoring the state from a backup. The pods
 * would get previous keys, which hosts no longer accept.
 */
export async function rejectOutdatedState(
  frontEnd: LiveFrontEnd,
  { oldInputs, newInputs }: HookInputs,
): Promise<void> {
  const { object } = await findLive(frontEnd, "StatefulSet", frontEnd.name);
  const [live, recorded, next] = [object, oldInputs, newInputs].map(getCredentialsSecret);
  // Accept the new Secret as well as the recorded one, because an interrupted update may have deployed it.
  if (live === undefined || recorded === undefined || next === undefined) return;
  if (live === recorded || live === next) return;
  throw new GuardError(
    "StateOutdated",
    `The state of this stack is older than front-end ${frontEnd.name}: its pods use Secret ${live}, but the state has ${recorded}. ` +
      "An update would revert its passwords and keys. Use the current state, or run `npx opennebula-kubernetes up`, which adopts the running front-end.",
  );
}

/**
 * Rejects a switch from SQLite to a database server that doesn't migrate the data. After a failed update,
 * `checkDatabaseChange` can't detect this, because the inputs don't show which database is in use.
 */
export async function rejectUnmigratedDatabase(
  frontEnd: LiveFrontEnd,
  inputs: HookInputs,
): Promise<void> {
  const [backendBefore, backend] = getVariableChange(inputs, "prepare", "DB_BACKEND");
  // With SQLite, the variable is empty.
  if (backendBefore || typeof backend !== "string" || backend === "") return;
  const [, migrateFrom] = getVariableChange(inputs, "prepare", "DB_MIGRATE_FROM");
  if (migrateFrom && getValue(inputs.newInputs, "spec", "replicas") === 1) return;
  const [restoreBefore, restore] = getVariableChange(inputs, "restore", "RESTORE_REQUEST");
  if (restore !== undefined && restore !== restoreBefore) return;
  const { object } = await findLive(frontEnd, "StatefulSet", frontEnd.name);
  // Allow the switch if no pod is ready: there may never have been data, and the pod repeats this check.
  if (!getValue(object, "status", "readyReplicas")) return;
  throw new GuardError(
    "DatabaseNotMigrated",
    `database: front-end ${frontEnd.name} still has its users, hosts and VMs in SQLite. ` +
      'Migrate them with `database.migrateFrom: "sqlite"` and `replicas: 1`, or omit `database`.',
  );
}

function getCredentialsSecret(statefulSet: unknown): string | undefined {
  const volume = getArray(statefulSet, "spec", "template", "spec", "volumes").find(
    (candidate) => getString(candidate, "name") === credentialsMount.name,
  );
  return getString(volume, "secret", "secretName");
}

/** Returns the old and the new value of an init container's variable. */
function getVariableChange(inputs: HookInputs, container: string, name: string): unknown[] {
  return [inputs.oldInputs, inputs.newInputs].map((set) => getInitVariable(set, container, name));
}
