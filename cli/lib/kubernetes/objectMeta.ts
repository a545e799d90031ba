import { type JsonObject, objectAt, objectsAt, textAt } from "../util/json";

export function kindOf(object: JsonObject): string {
  return textAt(object, "kind") ?? "";
}

export function nameOf(object: JsonObject): string | undefined {
  return textAt(object, "metadata", "name");
}

export function namespaceOf(object: JsonObject): string | undefined {
  return textAt(object, "metadata", "namespace");
}

/** True if an object has all of these labels. */
export function isLabelled(object: JsonObject, wanted: object): boolean {
  const labels = objectAt(object, "metadata", "labels");
  return Object.entries(wanted).every(([key, value]) => labels[key] === value);
}

/** The condition of a type in an object's status. */
export function conditionOf(object: JsonObject | undefined, type: string): JsonObject | undefined {
  return objectsAt(object, "status", "conditions").find((one) => one["type"] === type);
}

/** Objects by the time of their creation. */
export function newestFirst(objects: readonly JsonObject[]): JsonObject[] {
  const created = (one: JsonObject): string => textAt(one, "metadata", "creationTimestamp") ?? "";
  return [...objects].sort((a, b) => (created(a) < created(b) ? 1 : -1));
}
