// In a rendered manifest, a placeholder string replaces each unknown or secret value, even a list or a map. Iterate over those
// with `listKnownItems`, `listKnownStrings` and `getKnownObject`.
import type { Kinds, KubeObject } from "../../../components/kubeTypes";

export type * from "../../../components/kubeTypes";

/** Narrows a rendered manifest or a live object to the type of its kind. */
export function isKind<Kind extends keyof Kinds>(
  object: KubeObject | undefined,
  kind: Kind,
): object is Kinds[Kind] & { kind: Kind } {
  return object?.kind === kind;
}

/** Returns the objects of one kind. */
export function filterByKind<Kind extends keyof Kinds>(
  objects: readonly KubeObject[],
  kind: Kind,
): Kinds[Kind][] {
  return objects.filter((object) => isKind(object, kind));
}
