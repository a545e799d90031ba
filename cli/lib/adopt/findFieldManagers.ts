import { type JsonObject, getObjects, getString } from "../util/json";

/** The `managedFields` entries of an object itself, without those of subresources such as `status`. The newest is first. */
function listEntries(live: JsonObject): JsonObject[] {
  const getTime = (entry: JsonObject): string => getString(entry, "time") ?? "";
  return getObjects(live, "metadata", "managedFields")
    .filter((entry) => entry["subresource"] === undefined)
    .sort((a, b) => getTime(b).localeCompare(getTime(a)));
}

function isPulumiApply(entry: JsonObject): boolean {
  const manager = getString(entry, "manager") ?? "";
  return entry["operation"] === "Apply" && manager.startsWith("pulumi-kubernetes-");
}

/**
 * True for the `managedFields` entry of an object that Pulumi's provider has created and never updated. Since 4.29, the provider
 * creates objects with POST, and moves these fields to its server-side apply manager at the first update. Without server-side
 * apply, the entry stays.
 */
function isPulumiCreate(entry: JsonObject): boolean {
  const isProvider = entry["manager"] === "pulumi-kubernetes" && entry["subresource"] === undefined;
  return isProvider && entry["operation"] === "Update";
}

/** The `managedFields` entry of the last write by Pulumi's provider; undefined if Pulumi didn't deploy the object. */
export function findPulumiEntry(live: JsonObject): JsonObject | undefined {
  return listEntries(live).find((entry) => isPulumiApply(entry) || isPulumiCreate(entry));
}

/** The field manager with which Pulumi's provider last applied an object; undefined if it has only created the object. */
export function findPulumiManager(live: JsonObject): string | undefined {
  return getString(listEntries(live).find(isPulumiApply), "manager");
}

/** All field managers that have used server-side apply on an object. The newest is first. */
export function listApplyManagers(live: JsonObject): string[] {
  return listEntries(live)
    .filter((entry) => entry["operation"] === "Apply")
    .flatMap((entry) => getString(entry, "manager") ?? []);
}
