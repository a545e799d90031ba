import type { Setting } from "../../../../components/configuration";
import type { EnvVar } from "../../../lib/kubernetes/kinds";
import { getName } from "../../../lib/kubernetes/objects";
import type { InputName } from "../../../lib/pulumi/componentValues";
import {
  isObject,
  type Json,
  type JsonObject,
  mapObject,
  replaceDeep,
  tryParseJson,
} from "../../../lib/util/json";
import { getPlainString, type SerializedFields } from "../../../lib/util/serialized";
import { isSecretName, mask, omitted } from "./notations";
import * as names from "./publicNames";
import { extractFromScript, parseSetting } from "./secrets";

const matchWhole = (source: string) => new RegExp(`^(?:${source})$`);
const objectField = matchWhole(names.objectFields);
const inputField = matchWhole(`${names.objectFields}|${names.inputFields}`);
const publicCollection = matchWhole(names.publicCollections);
const variable = matchWhole(names.variables);
const annotation = matchWhole(names.annotations);
const settingKey = matchWhole(`(?:.*/)?:?${names.settingKeys}`);
const templateAttribute = matchWhole(names.templateAttributes);

const settingsInput: InputName = "settings";

/** Maps whose keys a user or driver chooses, so that a key says nothing about its value. */
const customMap =
  /^(annotations|binaryData|data|stringData|options|parameters|params|volumeAttributes)$/;

/** Name suffixes of the ConfigMaps in which the front-end's pods record their results and state. */
const stateConfigMap = /^-((backup|copy|hypervisors)-result|raft|restore-hosts)(-[0-9a-f]+)?$/;

/** Reduces documents to the values that are known to be safe. Keys stay, so that a reader sees what is set. */
export class Allowlist {
  private readonly suspects = new Set<string>();
  private readonly publicValues = new Set<Json>();

  /** Lists the likely credentials in the omitted scripts and values, because a process may have logged them. */
  listSecrets(): string[] {
    // A sidecar's variables often repeat names, such as the namespace's.
    return [...this.suspects].filter((value) => !this.publicValues.has(value));
  }

  /** Filters the component's inputs, after their secrets are masked. */
  filterInputs(inputs: Json): Json {
    return this.filter(inputs, inputField);
  }

  /** Filters a Kubernetes object. `owner` is the name of the front-end, if the object has its labels. */
  filterObject(object: JsonObject, kind: string, owner?: string): Json {
    const suffix = owner && getName(object)?.replace(owner, "");
    const filterData = (text: Json, key: string): Json => {
      if (typeof text !== "string" || text === "") return text;
      if (kind === "Secret") return mask;
      if (stateConfigMap.test(suffix ?? "")) return tryParseJson(text) ?? text;
      if (suffix?.startsWith("-hypervisors")) return this.filterInputs(tryParseJson(text) ?? text);
      if (/^(-trial)?-settings/.test(suffix ?? "")) return this.filterSettings(text);
      // Words such as a dashboard's label values are no credentials, and logs must keep them.
      return key.endsWith(".json") ? omitted : this.omit(text);
    };
    return mapObject(object, (value, key) =>
      key === "data" && isObject(value)
        ? mapObject(value, filterData)
        : this.filter(value, objectField, [key]),
    );
  }

  /** Filters a host or datastore template. Users store passwords for hooks and drivers under any name. */
  filterTemplate(template: Json): Json {
    return replaceDeep(template, (value, path) => {
      if (typeof value !== "string") return undefined;
      return templateAttribute.test(path[0] ?? "") || isSwitch(path, value) ? value : omitted;
    });
  }

  private filterSettings(text: string): Json {
    const settings = text.trim().split("\n").map(parseSetting);
    return this.filter(settings, inputField, [settingsInput]);
  }

  private filter(document: Json, publicField: RegExp, start: readonly string[] = []): Json {
    const visit = (part: Json, path: readonly string[]): Json | undefined => {
      const keys = path.filter((key) => !/^\d+$/.test(key));
      const field = keys.at(-1) ?? "";
      if (isObject(part) && "value" in part && ["env", settingsInput].includes(field)) {
        return { ...part, value: this.filterNamedValue(part) };
      }
      if (typeof part === "object" || part === "" || part === mask) return undefined;
      const map = keys.find((key) => customMap.test(key));
      if (map === "annotations" && annotation.test(field)) return part;
      if (map !== undefined) return omitted;
      if (typeof part !== "string") return part;
      if (publicField.test(field) || keys.slice(-2).some((key) => publicCollection.test(key))) {
        this.publicValues.add(part);
        return part;
      }
      return field === "content" ? this.omit(part) : omitted;
    };
    return replaceDeep(document, visit, start);
  }

  /** Filters the value of an environment variable or of a `settings` entry. */
  private filterNamedValue(entry: Partial<EnvVar> & SerializedFields<Setting>): Json {
    const value: unknown = entry.value ?? null;
    const text = typeof value === "string" ? value : JSON.stringify(value);
    const [name = "", path = ""] = [entry.name, entry.path].map(getPlainString);
    const isPublic = variable.test(name) || settingKey.test(path) || isSwitch([name, path], text);
    return isPublic || value === mask ? text : this.omit(text);
  }

  private omit(text: string): string {
    for (const value of extractFromScript(text)) this.suspects.add(value);
    return omitted;
  }
}

function isSwitch(path: readonly string[], value: string): boolean {
  return /^(yes|no|true|false|\d{0,3})$/i.test(value) && !path.some(isSecretName);
}
