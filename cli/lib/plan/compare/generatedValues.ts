import { identitySuffix } from "../../evaluate/resources/outputs";
import { placeholderPrefix, placeholderPattern } from "../../evaluate/resources/secrets";
import { asObject, type JsonObject, replaceDeep, getStrings } from "../../util/json";
import { applyIgnoreChanges, diffFields, type FieldChange } from "./fields";
import { isRenamed, type ResourcePair } from "./identity";
import { getResourceKey, formatResourceKey } from "./resourceKey";
import { type SnapshotResource, isFingerprint } from "./snapshot";

/**
 * Replaces generated names and values, which differ in every evaluation, with a description of their resource, such as
 * "ConfigMap settings", so that two evaluations can be compared.
 */
export class GeneratedNames {
  /** Resource keys by generated name, before and after the change. */
  readonly names = { before: new Map<string, string>(), after: new Map<string, string>() };
  /** The previous versions of aliased resources, by current key. */
  readonly renamed = new Map<string, SnapshotResource>();
  /** Resource keys by logical name. Resources of different types can share a name. */
  readonly keysByName = new Map<string, string[]>();
  /** The keys of the resources that are replaced. */
  readonly replaced = new Set<string>();
  /** The reasons for cascading replacements, by previous key. */
  cascade: ReadonlyMap<string, string> = new Map();

  add(...pairs: readonly ResourcePair[]): this {
    for (const pair of pairs) {
      const { before, after } = pair;
      if (before?.generatedName) this.names.before.set(before.generatedName, before.key);
      if (after === undefined) continue;
      const { key } = after;
      const name = after.generatedName ?? before?.generatedName;
      if (name) this.names.after.set(name, key);
      if (before && isRenamed(pair)) this.renamed.set(key, before);
      this.keysByName.set(after.name, [...(this.keysByName.get(after.name) ?? []), key]);
    }
    return this;
  }
}

/** Lists the input fields that differ between two versions of a resource. */
export function diffInputs(
  before: Pick<SnapshotResource, "inputs">,
  after: Pick<SnapshotResource, "inputs" | "lifecycle">,
  names: GeneratedNames,
): FieldChange[] {
  return diffFields(...normalizeInputs(before, after, names));
}

/** Returns the old and new inputs with generated names and values normalized, and `ignoreChanges` applied. */
export function normalizeInputs(
  before: Pick<SnapshotResource, "inputs">,
  after: Pick<SnapshotResource, "inputs" | "lifecycle">,
  { names, renamed, keysByName, replaced }: GeneratedNames,
): [before: JsonObject, after: JsonObject] {
  const empty = { renamed: new Map(), keysByName: new Map(), replaced: new Set<string>() };
  const oldInputs = normalize(before.inputs, { ...empty, names: names.before });
  const newInputs = normalize(after.inputs, { names: names.after, renamed, keysByName, replaced });
  const ignored = after.lifecycle?.ignoreChanges ?? [];
  return [oldInputs, applyIgnoreChanges(newInputs, oldInputs, ignored)];
}

interface NameIndex extends Pick<GeneratedNames, "renamed" | "keysByName" | "replaced"> {
  readonly names: ReadonlyMap<string, string>;
}

function normalize(inputs: JsonObject, index: NameIndex): JsonObject {
  const normalized = replaceDeep(inputs, (part) => {
    if (typeof part === "string") return normalizeString(part, index);
    if (!isFingerprint(part)) return undefined;
    const placeholders = getStrings(part, "made").map((text) => normalizePlaceholders(text, index));
    return { ...asObject(part), made: placeholders };
  });
  return asObject(normalized);
}

function normalizeString(text: string, index: NameIndex): string {
  const key = text.startsWith("urn:pulumi:") ? getResourceKey(text) : index.names.get(text);
  if (key === undefined) return normalizePlaceholders(text, index);
  return index.replaced.has(key)
    ? `${formatResourceKey(key)} (new)`
    : formatResourceKey(index.renamed.get(key)?.key ?? key);
}

// Rewrites placeholders so that they compare equal if their resource is renamed, and unequal if it is replaced.
function normalizePlaceholders(text: string, { keysByName, renamed, replaced }: NameIndex): string {
  if (!text.includes(placeholderPrefix)) return text;
  return text.replaceAll(identitySuffix, "").replace(placeholderPattern, (placeholder) => {
    const rest = placeholder.slice(placeholderPrefix.length);
    // One resource's name can be a prefix of another's, so take the longest match.
    const [owner = ""] = [...keysByName.keys()]
      .filter((name) => rest.startsWith(`${name}-`))
      .sort((a, b) => b.length - a.length);
    const keys = keysByName.get(owner) ?? [];
    if (keys.some((key) => replaced.has(key))) return `${placeholder} (new)`;
    const previous = keys.map((key) => renamed.get(key)).find((resource) => resource !== undefined);
    return previous ? placeholderPrefix + previous.name + rest.slice(owner.length) : placeholder;
  });
}
