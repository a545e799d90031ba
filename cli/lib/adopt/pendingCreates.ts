import { packageName } from "../../../components/util";
import { addressOf, type Api } from "../kubernetes/client";
import { instanceOf } from "../kubernetes/frontEndLabels";
import { kindOf, nameOf } from "../kubernetes/objectMeta";
import type { Tools } from "../pulumi/commandContext";
import type { Backend } from "../pulumi/state/backend";
import { type JsonObject, objectAt, objectsAt, textAt } from "../util/json";
import { enumerated } from "../util/text";
import { findPulumiEntry } from "./fieldManagers";
import { ownerOf } from "./ownership";
import { buildInterruptedState, importResources } from "./providerState";

/**
 * Records the objects that a killed update had created but not yet written to the state, such as a Service that was waiting for
 * its address. Since 4.29, the provider would fail on them with "already exists". Returns true if the state changed.
 */
export async function importPendingCreates(
  backend: Backend,
  api: Api,
  log: Tools["say"],
): Promise<boolean> {
  const state = await backend.state();
  const recorded = objectsAt(state, "deployment", "resources");
  const pending = objectsAt(state, "deployment", "pending_operations")
    .filter((operation) => operation["type"] === "creating")
    .map((operation) => objectAt(operation, "resource"));
  const imported: JsonObject[] = [];
  for (const resource of pending.filter(hasFixedName)) {
    if (recorded.some(({ urn }) => urn === resource["urn"])) continue;
    const live = await api.find(addressOf(objectAt(resource, "inputs")));
    if (live !== undefined && (await isCreatedBy(backend, resource, live))) {
      imported.push(buildInterruptedState(resource, live));
    }
  }
  if (imported.length === 0) return false;
  await importResources(backend, state, [...recorded, ...imported], log);
  const titles = imported
    .map((resource) => objectAt(resource, "inputs"))
    .map((object) => `${kindOf(object)} ${nameOf(object) ?? ""}`);
  log(`The last \`up\` was killed after creating ${enumerated(titles)}. The state is repaired.`);
  // An import drops all pending operations, and with them Pulumi's own warning about these.
  for (const { urn, type } of pending) {
    if (typeof urn !== "string" || typeof type !== "string") continue;
    if (/^(kubernetes|random|tls|docker):/.test(type)) continue;
    log(
      `Warning: The update was also creating ${urn}. Check whether the resource exists, and import or delete it.`,
    );
  }
  return true;
}

/** Returns true for an object of the component that a second attempt would collide with. Patches and generated names don't collide. */
function hasFixedName(resource: JsonObject): boolean {
  const type = textAt(resource, "type") ?? "";
  const metadata = objectAt(resource, "inputs", "metadata");
  return (
    type.startsWith("kubernetes:") &&
    !type.endsWith("Patch") &&
    textAt(metadata, "labels", "app.kubernetes.io/managed-by") === packageName &&
    textAt(metadata, "annotations", "pulumi.com/autonamed") === undefined
  );
}

/** Returns false if the object already existed, in which case the interrupted request would have failed. */
async function isCreatedBy(
  backend: Backend,
  resource: JsonObject,
  live: JsonObject,
): Promise<boolean> {
  if (findPulumiEntry(live) === undefined) return false;
  if (instanceOf(live) !== instanceOf(objectAt(resource, "inputs"))) return false;
  return (await ownerOf(backend, textAt(live, "metadata", "uid") ?? "")) === undefined;
}
