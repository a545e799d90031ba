import { inheritedKey } from "./resourceKey";
import type { Declared, Side } from "./snapshot";

/** A resource on both sides, or on one of them. */
export interface Pair {
  readonly before?: Declared;
  readonly after?: Declared;
}

/** Finds the former declaration of one resource after the other; parents come first. */
export class Pairing {
  private readonly former: Map<string, Declared>;
  /** Former keys by the present ones. */
  private readonly found = new Map<string, string>();

  constructor(before: Side) {
    this.former = new Map(before.resources.map((resource) => [resource.key, resource]));
  }

  /** By its own name, by an alias, or by an alias of its parents. */
  pair(resource: Declared): Pair {
    const { key, aliases, parent = "" } = resource;
    const own = [key, ...aliases];
    const formerParent = this.found.get(parent);
    const inherited =
      formerParent === undefined ? [] : own.map((one) => inheritedKey(one, parent, formerParent));
    const former = [...own, ...inherited].find((one) => this.former.has(one)) ?? "";
    const before = this.former.get(former);
    if (before === undefined) return { after: resource };
    this.former.delete(former);
    this.found.set(key, former);
    return { before, after: resource };
  }

  /** Resources that are no longer declared. */
  rest(): Pair[] {
    return [...this.former.values()].map((before) => ({ before }));
  }
}

/** True if a resource has another name, or other parents, than before. */
export function isRenamed({ before, after }: Pair): boolean {
  return before !== undefined && after !== undefined && before.key !== after.key;
}
