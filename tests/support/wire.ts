import * as secrets from "../../cli/lib/evaluate/resources/secrets";
import { unknownValue } from "../../cli/lib/evaluate/resources/signatures";
import {
  asObject,
  isObject,
  type Json,
  type JsonObject,
  replaceDeep,
} from "../../cli/lib/util/json";

export { isObject, type Json, type JsonObject };

/** Says where a value isn't known yet. */
function withUnknown(value: Json): JsonObject {
  return asObject(replaceDeep(value, (part) => (part === unknownValue ? "[unknown]" : undefined)));
}

/** The value with `[secret]` in the place of each secret. */
export function covered(value: JsonObject): JsonObject {
  return withUnknown(secrets.maskSecrets(value, "[secret]"));
}

/** The value with each secret in the clear. */
export function opened(value: JsonObject): JsonObject {
  return withUnknown(secrets.revealSecrets(value));
}

/**
 * The member at a path such as "spec.template.spec"; undefined where there is none. An item of a list has its number or
 * its `name`, and the last key may have dots.
 */
export function at(value: Json | undefined, path: string): Json | undefined {
  if (isObject(value) && path in value) return value[path];
  const [key = "", ...rest] = path.split(".");
  const member = memberOf(value, key);
  return rest.length === 0 || member === undefined ? member : at(member, rest.join("."));
}

function memberOf(value: Json | undefined, key: string): Json | undefined {
  if (!Array.isArray(value)) return isObject(value) ? value[key] : undefined;
  return value[Number(key)] ?? value.find((item) => isObject(item) && item["name"] === key);
}

/** The list of objects at a path; empty where there is none. */
export function listAt(value: Json | undefined, path: string): JsonObject[] {
  const list = at(value, path);
  return Array.isArray(list) ? list.filter(isObject) : [];
}

/** The text at a path; empty where there is none. */
export function textAt(value: Json | undefined, path: string): string {
  const text = at(value, path);
  return typeof text === "string" ? text : "";
}

/** The texts in a list there. */
export function textsAt(value: Json | undefined, path: string): string[] {
  const found = at(value, path);
  return Array.isArray(found) ? found.filter((one) => typeof one === "string") : [];
}
