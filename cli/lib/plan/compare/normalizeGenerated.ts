import { identityEnd } from "../../evaluate/resources/placeholders";
import { placeholderPrefix, placeholderText } from "../../evaluate/resources/secrets";
import { asObject, type JsonObject, replaceIn, textsAt } from "../../util/json";
import { type FieldChange, fieldChanges } from "./fields";
import { withIgnored } from "./ignoreChanges";
import { isRenamed, type Pair } from "./matchResources";
import { keyOf, shownKey } from "./resourceKey";
import { type Declared, isFingerprint } from "./snapshot";

/**
 * Resources behind generated names and values. Each rehearsal generates new ones, so a comparison shows the resource
 * instead: "ConfigMap settings", or "ConfigMap settings (new)" if it is replaced. Keys identify resources.
 */
export class Meanings {
  /** Resources by the names that were generated for them, before and after. */
  readonly names = { before: new Map<string, string>(), after: new Map<string, string>() };
  /** What resources with an alias were before. */
  readonly renamed = new Map<string, Declared>();
  /** Resources by name: several kinds may share one. */
  readonly owners = new Map<string, string[]>();
  /** Resources that are replaced. */
  readonly renewed = new Set<string>();
  /** Reasons why resources are replaced with others, by their former keys. */
  cascade: ReadonlyMap<string, string> = new Map();

  add(...pairs: readonly Pair[]): this {
    for (const pair of pairs) {
      const { before, after } = pair;
      if (before?.generatedName) this.names.before.set(before.generatedName, before.key);
      if (after === undefined) continue;
      const { key } = after;
      const name = after.generatedName ?? before?.generatedName;
      if (name) this.names.after.set(name, key);
      if (before && isRenamed(pair)) this.renamed.set(key, before);
      this.owners.set(after.name, [...(this.owners.get(after.name) ?? []), key]);
    }
    return this;
  }
}

/** The fields that differ between two declarations of a resource. */
export function inputChanges(...of: Parameters<typeof foldedInputs>): FieldChange[] {
  return fieldChanges(...foldedInputs(...of));
}

/**
 * Both inputs with resources in the place of generated names and values, so that they can be compared; after an update, which
 * leaves what `ignoreChanges` names.
 */
export function foldedInputs(
  before: Pick<Declared, "inputs">,
  after: Pick<Declared, "inputs" | "lifecycle">,
  { names, renamed, owners, renewed }: Meanings,
): [before: JsonObject, after: JsonObject] {
  const former = { renamed: new Map(), owners: new Map(), renewed: new Set<string>() };
  const old = folded(before.inputs, { ...former, names: names.before });
  const now = folded(after.inputs, { names: names.after, renamed, owners, renewed });
  return [old, withIgnored(now, old, after.lifecycle?.ignored ?? [])];
}

interface Fold extends Pick<Meanings, "renamed" | "owners" | "renewed"> {
  readonly names: ReadonlyMap<string, string>;
}

/** The inputs with a resource in the place of each generated name and value. */
function folded(inputs: JsonObject, fold: Fold): JsonObject {
  const folded = replaceIn(inputs, (part) => {
    if (typeof part === "string") return foldedText(part, fold);
    if (!isFingerprint(part)) return undefined;
    const made = textsAt(part, "made").map((text) => foldedPlaceholders(text, fold));
    return { ...asObject(part), made };
  });
  return asObject(folded);
}

function foldedText(text: string, fold: Fold): string {
  const key = text.startsWith("urn:pulumi:") ? keyOf(text) : fold.names.get(text);
  if (key === undefined) return foldedPlaceholders(text, fold);
  return fold.renewed.has(key)
    ? `${shownKey(key)} (new)`
    : shownKey(fold.renamed.get(key)?.key ?? key);
}

// A placeholder has the name of its resource: the value changes if that is replaced, and stays if that is renamed.
function foldedPlaceholders(text: string, { owners, renamed, renewed }: Fold): string {
  if (!text.includes(placeholderPrefix)) return text;
  return text.replaceAll(identityEnd, "").replace(placeholderText, (found) => {
    const rest = found.slice(placeholderPrefix.length);
    // A resource's name may begin with another's.
    const [owner = ""] = [...owners.keys()]
      .filter((name) => rest.startsWith(`${name}-`))
      .sort((a, b) => b.length - a.length);
    const keys = owners.get(owner) ?? [];
    if (keys.some((key) => renewed.has(key))) return `${found} (new)`;
    const former = keys.map((key) => renamed.get(key)).find((one) => one !== undefined);
    return former ? placeholderPrefix + former.name + rest.slice(owner.length) : found;
  });
}
