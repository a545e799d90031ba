import { isObject, type Json, type JsonObject } from "../../../components/util";

export {
  asObject,
  getArray,
  getObject,
  getObjects,
  getString,
  getStrings,
  getValue,
  isObject,
  type Json,
  type JsonObject,
  mapObject,
  replaceDeep,
  tryParseJson,
} from "../../../components/util";

/** Formats a value as an indented JSON document that ends with a newline. */
export function formatJson(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

/** Sorts keys recursively: those in `first` come first, and the rest follow alphabetically. */
export function sortKeysDeep(value: Json, first: readonly string[] = ["name"]): Json {
  if (Array.isArray(value)) return value.map((item) => sortKeysDeep(item));
  if (!isObject(value)) return value;
  const leading = first.filter((key) => key in value);
  const rest = Object.keys(value).filter((key) => !leading.includes(key));
  rest.sort();
  return Object.fromEntries(
    [...leading, ...rest].map((key) => [key, sortKeysDeep(value[key] ?? null)]),
  );
}

/** Returns a copy of an object with only the given keys. */
export function pick<T extends JsonObject, Key extends keyof T>(
  object: T | undefined,
  keys: readonly Key[],
): Pick<T, Key> {
  const entries = Object.entries(object ?? {}).filter(([key]) => keys.some((each) => each === key));
  return Object.fromEntries(entries) as Pick<T, Key>;
}

/** Returns true if the value or any nested value satisfies `test`. */
export function someDeep(value: Json | undefined, test: (part: Json) => boolean): boolean {
  if (value === undefined) return false;
  if (test(value)) return true;
  if (typeof value !== "object" || value === null) return false;
  return Object.values(value).some((part) => someDeep(part, test));
}

/** Collects all strings in a value, including object keys. */
export function collectStrings(value: Json): string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap(collectStrings);
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, item]) => [key, ...collectStrings(item)]);
}
