import {
  isObject,
  type Json,
  type JsonObject,
  mapObject,
  replaceDeep,
  someDeep,
} from "../../util/json";

/** A previous identity of a resource: its URN, or the parts of the URN that differed. */
export type ResourceAlias =
  | { readonly urn: string }
  | {
      /** The previous resource name, or "" if it is unchanged. The same applies to `type`. */
      readonly name: string;
      readonly type: string;
      /** URN of the previous parent, or empty if there was none. Default: the current parent. */
      readonly parent?: string;
    };

/** Resource options that decide how a resource is changed, replaced and deleted. */
export interface LifecycleOptions {
  /** `ignoreChanges`: paths of inputs whose changes are ignored. */
  readonly ignoreChanges?: readonly string[];
  /** `replaceOnChanges`: paths of inputs whose changes replace the resource. */
  readonly replaceOnChanges?: readonly string[];
  /** `replacementTrigger`: a value whose change replaces the resource. */
  readonly trigger?: Json;
  /** `replaceWith`: URNs of resources whose replacement also replaces this resource. */
  readonly replaceWith?: readonly string[];
  /** `deletedWith`: URN of the resource whose deletion also deletes this resource, or empty. */
  readonly deletedWith?: string;
  /** `deleteBeforeReplace`. Default: the provider decides. */
  readonly deleteBeforeReplace?: boolean;
  /** `protect`: an update that would delete the resource fails. */
  readonly isProtected?: boolean;
  /** `retainOnDelete`: the object stays in the cluster when the resource is removed from the stack. */
  readonly isRetained?: boolean;
}

export interface ResourceRequest {
  readonly type: string;
  readonly name: string;
  readonly parent: string;
  readonly provider: string;
  readonly custom: boolean;
  /** The inputs, with secrets wrapped in Pulumi's secret signature. */
  readonly inputs: JsonObject;
  /** URNs of the resources that each input depends on. */
  readonly sources: Readonly<Record<string, readonly string[]>>;
  /** The `additionalSecretOutputs` option. */
  readonly secretOutputs: readonly string[];
  readonly lifecycle?: LifecycleOptions;
  readonly aliases: readonly ResourceAlias[];
}

export type ResourceLookup = Pick<ResourceRequest, "type" | "name" | "parent" | "inputs">;

/** The monitor's response to a registration or a read. */
export interface ResourceResult {
  readonly urn: string;
  readonly id: string | undefined;
  readonly state: JsonObject;
}

/** A resource that the program declared. */
export interface Registration extends ResourceRequest {
  readonly urn: string;
  /** True if the program only reads the resource (`get`). */
  readonly existing: boolean;
  /** True if the provider updates the object's data in place instead of replacing the object. */
  readonly changesInPlace?: boolean;
  /** The outputs that the program receives. */
  readonly state: JsonObject;
  /** The outputs that a component has registered. */
  readonly outputs?: JsonObject;
}

/** Returns the class name, which is the last part of a type token. */
export function getResourceClass(type: string): string {
  return type.slice(type.lastIndexOf(":") + 1);
}

/** Returns the URN of a resource's provider, or "" for the default provider. */
export function getProviderUrn({ provider }: Pick<ResourceRequest, "provider">): string {
  return provider.slice(0, provider.lastIndexOf("::"));
}

/** Resolves a resource's aliases to URNs, in lookup order. The parent's aliases aren't considered. */
export function resolveAliasUrns(resource: Registration, stack: string, project: string): string[] {
  return resource.aliases.map((alias) => {
    if ("urn" in alias) return alias.urn;
    const { name, type, parent = resource.parent } = alias;
    const previous = { name: name || resource.name, type: type || resource.type, parent };
    return buildResourceUrn(previous, stack, project);
  });
}

/** Builds a resource's URN as the engine does. */
export function buildResourceUrn(
  { type, name, parent }: Pick<ResourceRequest, "type" | "name" | "parent">,
  stack: string,
  project: string,
): string {
  const [, , parents = ""] = parent.split("::");
  const isBelowStack = parents === "" || parents === "pulumi:pulumi:Stack";
  const types = isBelowStack ? type : `${parents}$${type}`;
  return ["urn:pulumi:" + stack, project, types, name].join("::");
}

/** Pulumi's wire sentinel for a value that is unknown until the update. */
export const unknownValue = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** Key under which Pulumi's wire format tags special objects, such as secrets and assets. */
export const signatureKey = "4dabf18193072939515e22adb298388d";

/** Values of `signatureKey`, by kind of object. */
export const signatures = {
  secret: "1b47061264138c4ac30d75fd1eb44270",
  outputValue: "d0e6a833031e9bbcd3f4e8bde6ca49a4",
  resource: "5cf8f73096256a8f31e491e813e4eb8e",
  asset: "c44067f5952c0a294b673a41bacd8c17",
  archive: "0def7320c3a5731c473e5ecbe6d01bc7",
} as const;

/**
 * Unwraps each serialized output value to a plain value, a secret or the unknown sentinel. Remote components and
 * functions receive their inputs as output values.
 */
export function unwrapOutputValues(inputs: JsonObject): JsonObject {
  return mapObject(inputs, unwrap);
}

function unwrap(value: Json): Json {
  return replaceDeep(value, (part) => {
    // Return inputs without output values as they are, because copying every input would be slow.
    if (!someDeep(part, isOutputValue)) return part;
    if (!isObject(part) || !isOutputValue(part)) return undefined;
    const inner = "value" in part ? unwrap(part["value"] ?? null) : unknownValue;
    return part["secret"] === true ? { [signatureKey]: signatures.secret, value: inner } : inner;
  });
}

export function isOutputValue(value: Json): boolean {
  return isObject(value) && value[signatureKey] === signatures.outputValue;
}
