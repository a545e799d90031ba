/** A value that a program and its monitor exchange. */
export type Json = null | boolean | number | string | Json[] | JsonObject;
export interface JsonObject {
  [key: string]: Json;
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The value that a text has as JSON; undefined if it is no JSON. */
export function jsonIn(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}

/** The value if it is an object, else an empty one. */
export function asObject(value: Json | undefined): JsonObject {
  return isObject(value) ? value : {};
}

/** The value below a path of keys, or undefined. */
export function valueAt(value: Json | undefined, ...path: readonly string[]): Json | undefined {
  return path.reduce((found, key) => asObject(found)[key], value);
}

/** The object below a path, or an empty one. */
export function objectAt(value: Json | undefined, ...path: readonly string[]): JsonObject {
  return asObject(valueAt(value, ...path));
}

/** The text below a path; undefined if it is missing or empty. */
export function textAt(value: Json | undefined, ...path: readonly string[]): string | undefined {
  const found = valueAt(value, ...path);
  return typeof found === "string" && found !== "" ? found : undefined;
}

/** The items of the list below a path. */
export function listAt(value: Json | undefined, ...path: readonly string[]): Json[] {
  const found = valueAt(value, ...path);
  return Array.isArray(found) ? found : [];
}

/** The objects in the list below a path. */
export function objectsAt(value: Json | undefined, ...path: readonly string[]): JsonObject[] {
  return listAt(value, ...path).filter(isObject);
}

/** The texts in the list below a path. */
export function textsAt(value: Json | undefined, ...path: readonly string[]): string[] {
  return listAt(value, ...path).filter((item) => typeof item === "string");
}

/** The same value with its keys in one order: `first`, as far as they occur, then the alphabet. */
export function ordered(value: Json, first: readonly string[] = ["name"]): Json {
  if (Array.isArray(value)) return value.map((item) => ordered(item));
  if (!isObject(value)) return value;
  const leading = first.filter((key) => key in value);
  const rest = Object.keys(value).filter((key) => !leading.includes(key));
  rest.sort();
  return Object.fromEntries([...leading, ...rest].map((key) => [key, ordered(value[key] ?? null)]));
}

/** True if a test holds for the value or something in it. */
export function holds(value: Json | undefined, test: (part: Json) => boolean): boolean {
  if (value === undefined) return false;
  if (test(value)) return true;
  if (typeof value !== "object" || value === null) return false;
  return Object.values(value).some((part) => holds(part, test));
}

/** All texts in a value: those of its fields, and their names. */
export function allTexts(value: Json): string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap(allTexts);
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, item]) => [key, ...allTexts(item)]);
}

/** The value with its parts replaced. If `replace` returns undefined for a part, the parts in it are next. */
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

/** The object with each of its values changed. */
export function mapObject(
  value: JsonObject,
  change: (item: Json, key: string) => Json,
): JsonObject {
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, change(item, key)]));
}
