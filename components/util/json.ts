import { tryOrUndefined } from "./errors";
import { isOutput } from "./outputs";

export type Json = null | boolean | number | string | Json[] | JsonObject;
export interface JsonObject {
  [key: string]: Json;
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function tryParseJson(text: string): Json | undefined {
  return tryOrUndefined(() => JSON.parse(text) as Json);
}

/** Returns the value if it is an object, and an empty object otherwise. */
export function asObject(value: Json | undefined): JsonObject {
  return isObject(value) ? value : {};
}

/**
 * Returns the value at a property path, or undefined. A numeric key selects a list item. If the path crosses an Output,
 * returns that Output, because its contents aren't known yet.
 */
export function getValue(value: Json | undefined, ...path: readonly string[]): Json | undefined;
export function getValue(value: unknown, ...path: readonly string[]): unknown;
export function getValue(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce((parent, key): unknown => {
    if (isOutput(parent)) return parent;
    const isContainer = typeof parent === "object" && parent !== null;
    const hasKey = isContainer && Object.prototype.propertyIsEnumerable.call(parent, key);
    return hasKey ? Reflect.get(parent, key) : undefined;
  }, value);
}

/** Returns the object at a property path, or an empty object. */
export function getObject(value: Json | undefined, ...path: readonly string[]): JsonObject {
  return asObject(getValue(value, ...path));
}

/** Returns the string at a property path, or undefined if it is missing, empty or not known yet. */
export function getString(value: unknown, ...path: readonly string[]): string | undefined {
  const found = getValue(value, ...path);
  return typeof found === "string" && found !== "" ? found : undefined;
}

/** Returns the array at a property path, or an empty array. */
export function getArray(value: Json | undefined, ...path: readonly string[]): Json[];
export function getArray(value: unknown, ...path: readonly string[]): unknown[];
export function getArray(value: unknown, ...path: readonly string[]): unknown[] {
  const found = getValue(value, ...path);
  return Array.isArray(found) ? found : [];
}

export function getObjects(value: Json | undefined, ...path: readonly string[]): JsonObject[] {
  return getArray(value, ...path).filter(isObject);
}

export function getStrings(value: Json | undefined, ...path: readonly string[]): string[] {
  return getArray(value, ...path).filter((item) => typeof item === "string");
}

/** Replaces nested values top-down. Where `replace` returns undefined, the traversal descends. */
export function replaceDeep(
  value: Json,
  replace: (part: Json, path: readonly string[]) => Json | undefined,
  path: readonly string[] = [],
): Json {
  const replaced = replace(value, path);
  if (replaced !== undefined) return replaced;
  if (Array.isArray(value)) {
    return value.map((item, i) => replaceDeep(item, replace, [...path, String(i)]));
  }
  if (!isObject(value)) return value;
  return mapObject(value, (item, key) => replaceDeep(item, replace, [...path, key]));
}

export function mapObject(
  value: JsonObject,
  change: (item: Json, key: string) => Json,
): JsonObject {
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, change(item, key)]));
}
