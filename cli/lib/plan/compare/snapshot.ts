import { createHmac } from "node:crypto";
import { componentType } from "../../../../components/util";
import type { Rehearsal } from "../../evaluate/evaluate";
import {
  className,
  formerUrns,
  type Lifecycle,
  providerUrn,
  type Registration,
} from "../../evaluate/resources/resource";
import {
  mapScalars,
  marked,
  placeholderPrefix,
  placeholderText,
  replaced,
  revealed,
} from "../../evaluate/resources/secrets";
import { nameOf } from "../../kubernetes/objectMeta";
import { activeCluster, kubernetesProvider } from "../../kubernetes/providerCluster";
import {
  asObject,
  isObject,
  type Json,
  type JsonObject,
  mapObject,
  replaceIn,
  textAt,
} from "../../util/json";
import { readable } from "./readableValues";
import { keyOf } from "./resourceKey";

/** A resource as one side of a comparison declares it. */
export interface Declared {
  /** By which it is found on the other side. */
  readonly key: string;
  readonly type: string;
  readonly name: string;
  /** With a `Fingerprint` in the place of each secret. */
  readonly inputs: JsonObject;
  /** The name that the rehearsal gave to an object without one; a deployment gives another. */
  readonly generatedName?: string;
  /** Keys of the resources that its inputs come from, by the inputs' names. */
  readonly sources?: Readonly<Record<string, readonly string[]>>;
  /** The program's options for its replacement and deletion, with a fingerprint for the trigger. */
  readonly lifecycle?: Lifecycle;
  /** Its provider, if that is declared or configured. */
  readonly provider?: Pick<Declared, "key" | "name" | "inputs" | "lifecycle">;
  /** True if its provider changes data of ConfigMaps and Secrets in place. */
  readonly changesInPlace?: boolean;
  /** Former keys, by its own aliases. */
  readonly aliases: readonly string[];
  /** Key of its parent; undefined below the stack. */
  readonly parent?: string;
  /** Name of the component that it belongs to, or is. */
  readonly frontEnd?: string;
}

/** One side of a comparison: what a stack's program declares. */
export interface Side {
  readonly project: string;
  readonly stack: string;
  readonly resources: readonly Declared[];
  /** Fingerprints of the encrypted values in the stack's file, by path: only an engine can read them. */
  readonly encrypted: Readonly<Record<string, string>>;
  /** Version of this package that the program uses; undefined if it isn't known. */
  readonly release?: string;
  /** Arguments that interrupted updates have changed since, by the front-ends' names. */
  readonly open?: Readonly<Record<string, readonly string[]>>;
  /** Seconds that their last restarts took in this cluster. */
  readonly restarts?: Readonly<Record<string, number>>;
  /** Claims that never got a volume. */
  readonly unusedClaims?: readonly string[];
}

const fingerprintKey = "secret-fingerprint";

/** Stands for a secret: two secrets are the same if their fingerprints are. The key lives as long as the comparison. */
export function fingerprint(text: string, key: string): JsonObject {
  const made = text.match(placeholderText) ?? [];
  // Placeholders are compared by themselves: they may have other names on the other side.
  const rest = text.replace(placeholderText, placeholderPrefix);
  return secretMark(createHmac("sha256", key).update(rest).digest("hex"), made);
}

/** Replaces a secret whose value isn't known: equal marks mean equal values. */
export function secretMark(mark: string, made: string[] = []): JsonObject {
  return { [fingerprintKey]: mark, made };
}

export function isFingerprint(value: unknown): boolean {
  return isObject(value) && fingerprintKey in value;
}

/** Result of a rehearsal, without any secret. */
export function sideOf(rehearsal: Rehearsal, encrypted: JsonObject, key: string): Side {
  const { project, stack, resources, files } = rehearsal;
  const names = new Map(files.map(({ urn, manifest }) => [urn, nameOf(manifest.shown)]));
  const declare = declaring(rehearsal, key);
  const declared = resources.filter(isDeclared).map((resource): Declared => {
    const isNamed = nameOf(resource.inputs) !== undefined;
    return { ...declare(resource), generatedName: isNamed ? undefined : names.get(resource.urn) };
  });
  return { project, stack, resources: declared, encrypted: encryptedValues(encrypted, key) };
}

/** True if the program declares a resource itself. It doesn't declare the stack, or resources that it only reads. */
function isDeclared({ existing, type }: Registration): boolean {
  return !existing && type !== "pulumi:pulumi:Stack";
}

/** Converts one resource after the other, and covers its secrets. Parents and providers come first. */
function declaring(stage: Rehearsal, key: string): (resource: Registration) => Declared {
  const made = new Map<string, Declared>();
  const standard = defaultProvider(stage, key);
  return (resource) => {
    const { urn, type, name } = resource;
    const parent = made.get(resource.parent);
    const declared = {
      ...{ key: keyOf(urn), type, name },
      inputs: withoutSecrets(comparedInputs(resource, stage), key),
      frontEnd: type === componentType ? name : parent?.frontEnd,
      parent: parent?.key,
      provider: resource.provider === "" ? standard : made.get(providerUrn(resource)),
      lifecycle: shownLifecycle(resource, key),
      changesInPlace: resource.changesInPlace,
      sources: Object.fromEntries(
        Object.entries(resource.sources).map(([input, urns]) => [input, urns.map(keyOf)]),
      ),
      aliases: formerUrns(resource, stage.stack, stage.project).map(keyOf),
    };
    made.set(urn, declared);
    return declared;
  };
}

function defaultProvider(stage: Rehearsal, key: string): Declared["provider"] {
  const inputs = stage.defaultProvider;
  if (Object.keys(inputs).length === 0) return undefined;
  const compared = comparedInputs({ type: kubernetesProvider, inputs }, stage);
  const name = "default";
  return { key: `${kubernetesProvider}::${name}`, name, inputs: withoutSecrets(compared, key) };
}

/** Kind of a Kubernetes object, else the class. */
export function kindOf({ type, inputs }: Pick<Declared, "type" | "inputs">): string {
  const name = type.startsWith("pulumi:providers:") ? "Provider" : className(type);
  return textAt(inputs, "kind") ?? name;
}

function shownLifecycle({ custom, lifecycle = {} }: Registration, key: string): Lifecycle {
  const { isProtected, isRetained, trigger } = lifecycle;
  // The cluster comes from the kubeconfig.
  const ignored = lifecycle.ignored?.flatMap((path) =>
    path === "kubeconfig" ? [path, "activeCluster"] : path,
  );
  // The engine ignores the rest for a component.
  if (!custom) return { isProtected, isRetained, ignored };
  const shown = trigger === undefined ? trigger : fingerprint(JSON.stringify(trigger), key);
  return { ...lifecycle, ignored, trigger: shown };
}

function comparedInputs(
  { type, inputs }: Pick<Registration, "type" | "inputs">,
  { projectFolder: folder }: Rehearsal,
): JsonObject {
  // The provider compares clusters, not kubeconfigs, which differ by user and token.
  const isProvider = type === kubernetesProvider;
  const cluster = isProvider ? activeCluster(asObject(revealed(inputs)), folder) : undefined;
  const all = cluster ? { ...inputs, activeCluster: marked(cluster) } : inputs;
  return mapObject(withoutFolder(all, folder), readable);
}

// Each side has its own folder, which is no difference.
function withoutFolder(inputs: JsonObject, folder: string): JsonObject {
  const shown = JSON.stringify(folder).slice(1, -1);
  const text = JSON.stringify(inputs).replaceAll(shown, ".");
  return asObject(JSON.parse(text) as Json);
}

function withoutSecrets(inputs: JsonObject, key: string): JsonObject {
  const isKubernetesSecret = textAt(inputs, "kind") === "Secret";
  return mapObject(inputs, (value, name) =>
    isKubernetesSecret && (name === "data" || name === "stringData")
      ? mapScalars(value, [], (_, scalar) => fingerprint(String(scalar), key))
      : replaced(value, (secret) => fingerprint(JSON.stringify(secret), key)),
  );
}

/** Digests of the values that Pulumi has encrypted, by path. */
function encryptedValues(config: JsonObject, key: string): Record<string, string> {
  const found: Record<string, string> = {};
  replaceIn(config, (part, path) => {
    const secure = textAt(part, "secure");
    if (secure === undefined) return undefined;
    found[path.join(".")] = createHmac("sha256", key).update(secure).digest("hex");
    return part;
  });
  return found;
}
