/** A JSON value. */
export type Json = null | boolean | number | string | Json[] | JsonObject;
export interface JsonObject {
  [key: string]: Json;
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Parses JSON, or returns undefined if the text is invalid. */
export function jsonIn(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}

/** Returns the value if it is an object, and an empty object otherwise. */
export function asObject(value: Json | undefined): JsonObject {
  return isObject(value) ? value : {};
}

/** Returns the value at a property path, or undefined. */
export function valueAt(value: Json | undefined, ...path: readonly string[]): Json | undefined {
  return path.reduce((found, key) => asObject(found)[key], value);
}

/** Returns the object at a property path, or an empty object. */
export function objectAt(value: Json | undefined, ...path: readonly string[]): JsonObject {
  return asObject(valueAt(value, ...path));
}

/** Returns the string at a property path, or undefined if it is missing or empty. */
export function textAt(value: Json | undefined, ...path: readonly string[]): string | undefined {
  const found = valueAt(value, ...path);
  return typeof found === "string" && found !== "" ? found : undefined;
}

/** Returns the array at a property path, or an empty array. */
export function listAt(value: Json | undefined, ...path: readonly string[]): Json[] {
  const found = valueAt(value, ...path);
  return Array.isArray(found) ? found : [];
}

/** Returns the objects in the array at a property path. */
export function objectsAt(value: Json | undefined, ...path: readonly string[]): JsonObject[] {
  return listAt(value, ...path).filter(isObject);
}

/** Returns the strings in the array at a property path. */
export function textsAt(value: Json | undefined, ...path: readonly string[]): string[] {
  return listAt(value, ...path).filter((item) => typeof item === "string");
}

/** Sorts keys recursively: those in `first` come first, and the rest follow alphabetically. */
export function ordered(value: Json, first: readonly string[] = ["name"]): Json {
  if (Array.isArray(value)) return value.map((item) => ordered(item));
  if (!isObject(value)) return value;
  const leading = first.filter((key) => key in value);
  const rest = Object.keys(value).filter((key) => !leading.includes(key));
  rest.sort();
  return Object.fromEntries([...leading, ...rest].map((key) => [key, ordered(value[key] ?? null)]));
}

/** Returns true if the value or any nested value satisfies `test`. */
export function holds(value: Json | undefined, test: (part: Json) => boolean): boolean {
  if (value === undefined) return false;
  if (test(value)) return true;
  if (typeof value !== "object" || value === null) return false;
  return Object.values(value).some((part) => holds(part, test));
}

/** Collects all strings in a value, including object keys. */
export function allTexts(value: Json): string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap(allTexts);
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, item]) => [key, ...allTexts(item)]);
}

/** Replaces nested values top-down. Where `replace` returns undefined, the traversal descends. */
export function replaceIn(
  value: Json,
  replace: (part: Json, path: readonly string[]) => Json | undefined,
  path: readonly string[] = [],
): Json {
  const replaced = replace(value, path);
  if (replaced !== undefined) return replaced;
  if (Array.isArray(value)) {
    return value.map((item, i) => replaceIn(item, replace, [...path, String(i)]));
  }
  if (!isObject(value)) return value;
  return mapObject(value, (item, key) => replaceIn(item, replace, [...path, key]));
}

/** Maps the values of an object. */
export function mapObject(
  value: JsonObject,
  change: (item: Json, key: string) => Json,
): JsonObject {
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, change(item, key)]));
}
