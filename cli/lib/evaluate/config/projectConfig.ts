import { isObject, textAt, type Json, type JsonObject } from "../../util/json";
import type { Project } from "../../yaml/projectFile";

/** Type of a key: a name, for a list with the type of its items. */
export type ConfigType = { readonly name: string; readonly items?: ConfigType } | undefined;

/** One key of the project file's `config`. */
export interface Declaration {
  /** As written. */
  readonly name: string;
  /** With its namespace. */
  readonly key: string;
  readonly type: ConfigType;
  /** Value for stacks that don't set the key. */
  readonly value: Json | undefined;
  readonly secret: boolean;
  readonly required: boolean;
}

/** The keys that a project declares, `key: value` and `key: { type, default }` alike. */
export function declarations(project: Project): Declaration[] {
  return Object.entries(project.config).map(([name, content]) => {
    const key = name.includes(":") ? name : `${project.name}:${name}`;
    const form = isObject(content) ? content : { default: content };
    const value = form["value"] ?? form["default"];
    return {
      ...{ name, key, value, type: typeOf(form), secret: form["secret"] === true },
      required: value === undefined && key.startsWith(`${project.name}:`),
    };
  });
}

function typeOf(form: JsonObject): ConfigType {
  const name = textAt(form, "type");
  if (name === undefined) return undefined;
  const items = form["items"];
  return { name, items: isObject(items) ? typeOf(items) : undefined };
}

/** The error for a value of the wrong type. It doesn't show the value, which may be a secret. */
export function violation(type: ConfigType, value: Json): string | undefined {
  if (type === undefined || (isObject(value) && "secure" in value)) return undefined;
  switch (type.name) {
    case "integer":
      return /^-?\d+$/.test(scalar(value)) ? undefined : "must be an integer.";
    case "boolean":
      return /^(true|false)$/.test(scalar(value)) ? undefined : "must be true or false.";
    case "array":
      if (!Array.isArray(value)) return "must be a list.";
      return value.map((item) => violation(type.items, item)).find((found) => found !== undefined);
    case "object":
      return isObject(value) ? undefined : "must be a map of keys to values.";
    case "string":
      return typeof value === "object" ? "must be a text." : undefined;
    default:
      return undefined;
  }
}

function scalar(value: Json): string {
  return typeof value === "object" ? "" : String(value);
}
