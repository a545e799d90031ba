import { packageName } from "../../../components/util";
import { toObjectRef, type KubeApi } from "../kubernetes/client";
import { getInstanceName } from "../kubernetes/frontEnd";
import type { KubeObject } from "../kubernetes/kinds";
import { getAnnotation, getKind, getLabel, getName } from "../kubernetes/objects";
import type { CommandContext } from "../pulumi/commandContext";
import type { Backend } from "../pulumi/state/backend";
import { getDeclaredObject, getRecordedUid, type StateResource } from "../pulumi/state/deployment";
import { formatList } from "../util/format";
import { findOwningStack, findPulumiEntry } from "./ownership";
import { buildInterruptedState, importResources } from "./providerState";

/**
 * Records the objects that a killed update had created but not yet written to the state, such as a Service that was waiting for
 * its address. Since 4.29, the provider would fail on them with "already exists". Returns true if the state changed.
 */
export async function importPendingCreates(
  backend: Backend,
  api: KubeApi,
  log: CommandContext["log"],
): Promise<boolean> {
  const state = await backend.exportState();
  const recorded = state.deployment.resources;
  const pending = state.deployment.pending_operations
    .filter((operation) => operation.type === "creating")
    .map((operation) => operation.resource);
  const imported = new Map<string, StateResource>();
  for (const resource of pending.filter(hasFixedName)) {
    const entries = recorded.filter(({ urn }) => urn === resource.urn);
    const replaced = entries.find(({ pendingReplacement }) => pendingReplacement);
    if (entries.length > 0 && replaced === undefined) continue;
    const live = await api.find(toObjectRef(getDeclaredObject(resource)));
    if (live === undefined || !(await isCreatedBy(backend, resource, live))) continue;
    // With `retainOnDelete`, the live object is still the old one.
    if (replaced !== undefined && getRecordedUid(replaced) === live.metadata?.uid) continue;
    // A replacement keeps the old entry's dependencies, which are known to precede it. The next update rewrites them.
    const { pendingReplacement: _, ...entry } = replaced ?? resource;
    imported.set(resource.urn, buildInterruptedState({ ...entry, inputs: resource.inputs }, live));
  }
  if (imported.size === 0) return false;
  await importResources(backend, state, insertResources(recorded, imported), log);
  const titles = [...imported.values()]
    .map(getDeclaredObject)
    .map((object) => `${getKind(object)} ${getName(object) ?? ""}`);
  log(`The last \`up\` was killed after creating ${formatList(titles)}. The state is repaired.`);
  // Warn about other providers' pending resources, because after the state import Pulumi no longer does.
  for (const { urn, type } of pending) {
    if (/^(kubernetes|random|tls|docker):/.test(type)) continue;
    log(
      `Warning: The update was also creating ${urn}. Check whether the resource exists, and import or delete it.`,
    );
  }
  return true;
}

/** Puts each replacement at the position of its old entry, ahead of its dependents, and appends the other resources. */
function insertResources(
  recorded: readonly StateResource[],
  imported: ReadonlyMap<string, StateResource>,
): StateResource[] {
  const updated = recorded.map((old) => (old.pendingReplacement && imported.get(old.urn)) || old);
  return [...updated, ...[...imported.values()].filter((resource) => !updated.includes(resource))];
}

/** Returns true for an object of the component that a second attempt would collide with. Patches and generated names don't collide. */
function hasFixedName(resource: StateResource): boolean {
  const { type } = resource;
  const object = getDeclaredObject(resource);
  return (
    type.startsWith("kubernetes:") &&
    !type.endsWith("Patch") &&
    getLabel(object, "app.kubernetes.io/managed-by") === packageName &&
    getAnnotation(object, "pulumi.com/autonamed") === undefined
  );
}

/** Returns false if the object already existed, in which case the interrupted request would have failed. */
async function isCreatedBy(
  backend: Backend,
  resource: StateResource,
  live: KubeObject,
): Promise<boolean> {
  if (findPulumiEntry(live) === undefined) return false;
  if (getInstanceName(live) !== getInstanceName(getDeclaredObject(resource))) return false;
  return (await findOwningStack(backend, live.metadata?.uid ?? "")) === undefined;
}
