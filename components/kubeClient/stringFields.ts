import { isObject } from "../util";

/** Optional strings, none of which is empty. */
export type StringFields<Key extends string> = Partial<Record<Key, string>>;

/** Returns the given fields of unchecked data, except those that are empty or aren't strings. */
export function pickStrings<Key extends string>(
  data: unknown,
  keys: readonly Key[],
): StringFields<Key> {
  const fields: StringFields<Key> = {};
  for (const key of keys) {
    const value = isObject(data) ? data[key] : undefined;
    if (typeof value === "string" && value !== "") fields[key] = value;
  }
  return fields;
}
