import { findUnknownConfigKeys } from "../../../components/util";
import { decodeTextFile } from "../../../components/yaml";
import { UsageError } from "../util/errors";
import { isObject, type Json, type JsonObject } from "../util/json";
import { readSettingsFile } from "../util/limits";
import type { Project } from "../yaml/project";

/** Top-level keys that Pulumi reads in a stack configuration file. */
const pulumiKeys = /^(config|environment|secretsprovider|encryptedkey|encryptionsalt)$/;

/** Rejects a stack configuration file with sections that Pulumi would silently ignore. */
export function checkStackFileStructure(
  file: string,
  content: JsonObject,
  isRelevant: (key: string) => boolean = () => true,
): void {
  const reject = (text: string): never => {
    throw new UsageError("InvalidStackFile", `${file}: ${text}`);
  };
  const unknown = Object.keys(content).filter((key) => !pulumiKeys.test(key) && isRelevant(key));
  const misplaced = unknown.length === 0 ? [] : omitAnchorKeys(file, unknown);
  const [first] = misplaced;
  const misspelled = misplaced.find((key) => /^co?nfi?gs?(uration)?$/i.test(key));
  if (misspelled !== undefined) reject(`\`${misspelled}:\` is ignored. Write \`config:\` instead.`);
  const { config } = content;
  if (unknown.includes("runtime")) {
    reject("`runtime:` belongs in the project file, Pulumi.yaml. Remove it here.");
  }
  if (first !== undefined && (config === undefined || config === null)) {
    reject(
      "`config:` is missing above the settings. Add it as the first line, and indent the others.",
    );
  }
  if (first !== undefined) {
    reject(`\`${first}:\` isn't below \`config:\`. Indent it like the other settings.`);
  }
  if (Array.isArray(config)) reject("`config:` must be a map, not a list. Remove the hyphens.");
  if (config !== undefined && config !== null && !isObject(config)) {
    reject(
      "`config:` must be a map, not a string. Write a colon and a space after each name, such as `replicas: 1`.",
    );
  }
  const ignored = findUnknownConfigKeys(isObject(config) ? Object.keys(config) : []);
  if (ignored.length > 0) reject(ignored.join("\n"));
}

/** Filters out keys that only define YAML anchors, such as `common: &common`. */
function omitAnchorKeys(file: string, keys: readonly string[]): string[] {
  const parts = decodeTextFile(readSettingsFile(file)).split(/^(?=[^\s#])/m);
  return keys.filter(
    (key) => !parts.some((part) => part.startsWith(`${key}:`) && /[\s[{,]&[\w-]+/.test(part)),
  );
}

/** Declared type of a configuration key. `items` is the element type of an array. */
export type ConfigType = { readonly name: string; readonly items?: ConfigType } | undefined;

/** A key declared under `config` in Pulumi.yaml. */
export interface ConfigDeclaration {
  /** The key as written in the file. */
  readonly name: string;
  /** The key with its project namespace, as in "project:key". */
  readonly key: string;
  readonly type: ConfigType;
  /** Value for stacks that don't set the key. */
  readonly value: Json | undefined;
  readonly secret: boolean;
  readonly required: boolean;
}

/** Lists the keys that a project declares, in both forms: `key: value` and `key: { type, default }`. */
export function listConfigDeclarations(project: Project): ConfigDeclaration[] {
  return Object.entries(project.config).map(([name, content]) => {
    const key = name.includes(":") ? name : `${project.name}:${name}`;
    const declaration = isObject(content) ? content : { default: content };
    const value = declaration["value"] ?? declaration["default"];
    return {
      name,
      key,
      value,
      type: parseType(declaration),
      secret: declaration["secret"] === true,
      required: value === undefined && key.startsWith(`${project.name}:`),
    };
  });
}

function parseType({ type: name, items }: JsonObject): ConfigType {
  if (typeof name !== "string" || name === "") return undefined;
  return { name, items: isObject(items) ? parseType(items) : undefined };
}

/** Returns an error message if a value has the wrong type. The message omits the value, which may be a secret. */
export function checkConfigType(type: ConfigType, value: Json): string | undefined {
  if (type === undefined || (isObject(value) && "secure" in value)) return undefined;
  switch (type.name) {
    case "integer":
      return /^-?\d+$/.test(formatScalar(value)) ? undefined : "must be an integer.";
    case "boolean":
      return /^(true|false)$/.test(formatScalar(value)) ? undefined : "must be true or false.";
    case "array":
      if (!Array.isArray(value)) return "must be a list.";
      return value
        .map((item) => checkConfigType(type.items, item))
        .find((message) => message !== undefined);
    case "object":
      return isObject(value) ? undefined : "must be a map of keys to values.";
    case "string":
      return typeof value === "object" ? "must be a string." : undefined;
    default:
      return undefined;
  }
}

function formatScalar(value: Json): string {
  return typeof value === "object" ? "" : String(value);
}
