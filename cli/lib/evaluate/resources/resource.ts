import type { Json, JsonObject } from "../../util/json";

/** A former identity of a resource: its URN, or the parts that were different. */
export type Alias =
  | { readonly urn: string }
  | {
      /** Empty if it is the same as now; so is the type. */
      readonly name: string;
      readonly type: string;
      /** URN of the former parent, empty if there was none. Default: the present parent. */
      readonly parent?: string;
    };

/** Resource options that decide how a resource is changed, replaced and deleted. */
export interface Lifecycle {
  /** `ignoreChanges`: paths of inputs whose changes are ignored. */
  readonly ignored?: readonly string[];
  /** `replaceOnChanges`: paths of inputs whose changes replace it. */
  readonly replacing?: readonly string[];
  /** `replacementTrigger`: a changed value replaces it. */
  readonly trigger?: Json;
  /** `replaceWith`: URNs of resources with which it is replaced. */
  readonly replacedWith?: readonly string[];
  /** `deletedWith`: URN of the resource whose deletion deletes it; empty without one. */
  readonly deletedWith?: string;
  /** `deleteBeforeReplace`. Default: its provider decides. */
  readonly deletedFirst?: boolean;
  /** `protect`: an update that would delete it fails. */
  readonly isProtected?: boolean;
  /** `retainOnDelete`: it stays in the cluster when it leaves the stack. */
  readonly isRetained?: boolean;
}

/** A resource on its way to the monitor. */
export interface Request {
  readonly type: string;
  readonly name: string;
  readonly parent: string;
  readonly provider: string;
  readonly custom: boolean;
  /** Inputs with the marks of secrets where the program put them. */
  readonly inputs: JsonObject;
  /** URNs of the resources that an input depends on, by the input's name. */
  readonly sources: Readonly<Record<string, readonly string[]>>;
  /** Outputs that the program wants to be secret. */
  readonly secretOutputs: readonly string[];
  readonly lifecycle?: Lifecycle;
  /** Its former identities. */
  readonly aliases: readonly Alias[];
}

/** A lookup of an existing resource. */
export type Lookup = Pick<Request, "type" | "name" | "parent" | "inputs">;

/** A resource after its deployment. */
export interface Deployed {
  readonly urn: string;
  readonly id: string | undefined;
  readonly state: JsonObject;
}

/** A resource that the program declared. */
export interface Registration extends Request {
  readonly urn: string;
  /** The program reads it and doesn't manage it. */
  readonly existing: boolean;
  /** Its provider changes its content in place instead of replacing it. */
  readonly changesInPlace?: boolean;
  /** The outputs that the program receives. */
  readonly state: JsonObject;
  /** What a component has registered as its outputs. */
  readonly outputs?: JsonObject;
}

/** The last part of a type's token: the class. */
export function className(type: string): string {
  return type.slice(type.lastIndexOf(":") + 1);
}

/** URN of a resource's provider; empty for the default provider. */
export function providerUrn({ provider }: Pick<Request, "provider">): string {
  return provider.slice(0, provider.lastIndexOf("::"));
}

/** Former URNs of a resource, in the order of lookup. The parent's aliases aren't considered. */
export function formerUrns(resource: Registration, stack: string, project: string): string[] {
  return resource.aliases.map((alias) => {
    if ("urn" in alias) return alias.urn;
    const { name, type, parent = resource.parent } = alias;
    const former = { name: name || resource.name, type: type || resource.type, parent };
    return urnOf(former, stack, project);
  });
}

/** A resource's URN, as the engine makes one. */
export function urnOf(
  { type, name, parent }: Pick<Request, "type" | "name" | "parent">,
  stack: string,
  project: string,
): string {
  const [, , parents = ""] = parent.split("::");
  const isBelowStack = parents === "" || parents === "pulumi:pulumi:Stack";
  const types = isBelowStack ? type : `${parents}$${type}`;
  return ["urn:pulumi:" + stack, project, types, name].join("::");
}
