import { type JsonObject, objectsAt, textAt } from "../util/json";

export function kindOf(object: JsonObject): string {
  return textAt(object, "kind") ?? "";
}

export function nameOf(object: JsonObject): string | undefined {
  return textAt(object, "metadata", "name");
}

export function namespaceOf(object: JsonObject): string | undefined {
  return textAt(object, "metadata", "namespace");
}

/** Returns an object's name and namespace, where the namespace defaults to "default". */
export function getObjectKey(object: JsonObject): { name: string; namespace: string } {
  return { name: nameOf(object) ?? "", namespace: namespaceOf(object) ?? "default" };
}

export function getLabel(object: JsonObject | undefined, key: string): string | undefined {
  return textAt(object, "metadata", "labels", key);
}

export function isTerminating(object: JsonObject): boolean {
  return textAt(object, "metadata", "deletionTimestamp") !== undefined;
}

/** Returns true if the object has all of the given labels. */
export function isLabelled(object: JsonObject, selector: object): boolean {
  return Object.entries(selector).every(([key, value]) => getLabel(object, key) === value);
}

export function conditionOf(object: JsonObject | undefined, type: string): JsonObject | undefined {
  return objectsAt(object, "status", "conditions").find((condition) => condition["type"] === type);
}

/** Returns a copy sorted by creation time, newest first. */
export function newestFirst(objects: readonly JsonObject[]): JsonObject[] {
  const getTime = (object: JsonObject) => textAt(object, "metadata", "creationTimestamp") ?? "";
  return [...objects].sort((a, b) => (getTime(a) < getTime(b) ? 1 : -1));
}
