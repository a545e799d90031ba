import { isObject, type Json, type JsonObject, mapObject, tryParseJson } from "../../util/json";
import { isFingerprint } from "./snapshot";

/** A field that differs. `before` or `after` is undefined if the field is absent on that side. */
export interface FieldChange {
  /** For example, `spec.template.spec.containers[oned].image`. */
  readonly path: string;
  readonly before: Json | undefined;
  readonly after: Json | undefined;
}

// Keys that identify list items: Kubernetes' strategic merge keys, and those of OpenNebula's lists.
const mergeKeys = ["name", "mountPath", "ip", "servicePort", "file", "key", "port"];

/**
 * Lists the fields that differ between two values. Strings that hold JSON objects are compared field by field. With
 * `isStrict`, the same JSON in another layout also differs, as it does for a provider.
 */
export function diffFields(
  before: Json | undefined,
  after: Json | undefined,
  path = "",
  isStrict = false,
): FieldChange[] {
  if (before === after) return [];
  if (isObject(before) && isObject(after) && !isFingerprint(before) && !isFingerprint(after)) {
    return diffObjects(before, after, path, isStrict);
  }
  const items =
    Array.isArray(before) && Array.isArray(after) && diffArrays(before, after, path, isStrict);
  if (items) return items;
  const [oldJson, newJson] = [before, after].map((value) =>
    typeof value === "string" && value.startsWith("{") ? tryParseJson(value) : null,
  );
  if (isObject(oldJson) && isObject(newJson)) {
    const fields = diffObjects(oldJson, newJson, path, isStrict);
    if (fields.length > 0 || !isStrict) return fields;
  }
  return JSON.stringify(before) === JSON.stringify(after) ? [] : [{ path, before, after }];
}

function diffObjects(
  before: JsonObject,
  after: JsonObject,
  path: string,
  isStrict: boolean,
): FieldChange[] {
  const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  return keys.flatMap((key) => diffFields(before[key], after[key], appendKey(path, key), isStrict));
}

/** Splits a Pulumi property path, such as `spec.ports[0].name` or `data["a.b"]`, into its segments. */
export function splitPropertyPath(path: string): string[] {
  const parts = path.matchAll(/\["((?:[^"\\]|\\.)*)"\]|([^.[\]]+)/g);
  return [...parts].map(([, quoted, plain = ""]) => quoted ?? plain);
}

function appendKey(path: string, key: string): string {
  if (/^[A-Za-z0-9_-]+$/.test(key)) return path === "" ? key : `${path}.${key}`;
  return `${path}[${key}]`;
}

/** Diffs two arrays item by item. Returns undefined if no merge key identifies their items. */
function diffArrays(
  before: Json[],
  after: Json[],
  path: string,
  isStrict: boolean,
): FieldChange[] | undefined {
  const key = mergeKeys.find((name) => isKeyed(before, name) && isKeyed(after, name));
  if (key === undefined) return undefined;
  const [oldItems, newItems] = [indexBy(before, key), indexBy(after, key)];
  const names = [...new Set([...oldItems.keys(), ...newItems.keys()])];
  const changes = names.flatMap((name) =>
    diffFields(oldItems.get(name), newItems.get(name), `${path}[${name}]`, isStrict),
  );
  const listCommon = (items: Map<string, Json>, other: Map<string, Json>): string =>
    [...items.keys()].filter((name) => other.has(name)).join(", ");
  const order = [listCommon(oldItems, newItems), listCommon(newItems, oldItems)];
  if (order[0] === order[1]) return changes;
  return [...changes, { path: `${path} (order)`, before: order[0], after: order[1] }];
}

function isKeyed(items: Json[], key: string): boolean {
  return items.every(isObject) && indexBy(items, key).size === items.length;
}

function indexBy(items: Json[], key: string): Map<string, Json> {
  const entries = items.filter(isObject).flatMap((item): [string, Json][] => {
    const name = item[key];
    return typeof name === "string" || typeof name === "number" ? [[String(name), item]] : [];
  });
  return new Map(entries);
}

/** Applies `ignoreChanges`: restores the previous values at `paths`, such as `spec.ports[*].nodePort`. */
export function applyIgnoreChanges(
  desired: JsonObject,
  previous: JsonObject,
  paths: readonly string[],
): JsonObject {
  return paths.reduce((object, path) => {
    const restored = restoreAt(object, previous, splitPropertyPath(path));
    return isObject(restored) ? restored : object;
  }, desired);
}

// Restores the previous value at a path. Like Pulumi, it doesn't undo added or removed array items.
function restoreAt(
  desired: Json | undefined,
  previous: Json | undefined,
  [key, ...rest]: readonly string[],
): Json | undefined {
  if (key === undefined) return previous;
  if (Array.isArray(desired) && Array.isArray(previous)) {
    if (key === "*" && desired.length !== previous.length) return desired;
    return desired.map((item, i) => {
      const matches = i < previous.length && (key === "*" || key === String(i));
      return matches ? (restoreAt(item, previous[i], rest) ?? null) : item;
    });
  }
  if (!isObject(desired)) return desired;
  const old = isObject(previous) ? previous : {};
  if (key === "*" && rest.length === 0) return old;
  if (key === "*") {
    return mapObject(desired, (item, name) => restoreAt(item, old[name], rest) ?? null);
  }
  const { [key]: item, ...others } = desired;
  const value = restoreAt(item, old[key], rest);
  return value === undefined ? others : { ...others, [key]: value };
}
