import { type JsonObject, textAt } from "../../../lib/util/json";
import { enumerated } from "../../../lib/util/text";

/** A claim in a stack's state. */
interface Claim {
  readonly name: string;
  /** URN of the resource that declares it. */
  readonly parent: string | undefined;
}

/** What becomes of a stack's volumes when it is destroyed. */
export interface Fate {
  /** Claims that are deleted with all their data, and those that stay. */
  readonly lost: readonly Claim[];
  readonly left: readonly Claim[];
  /** Namespaces that are deleted with everything in them. */
  readonly namespaces: readonly string[];
}

/** Reads it from the stack's state: `destroy` doesn't ask the program. */
export function fateOf(resources: readonly JsonObject[]): Fate {
  // Nothing is deleted that the program only reads.
  const managed = resources.filter((resource) => resource["external"] !== true);
  const objects = managed.map((resource) => ({
    type: (textAt(resource, "type") ?? "").replace(/Patch$/, ""),
    name: textAt(resource, "inputs", "metadata", "name") ?? "",
    namespace: textAt(resource, "inputs", "metadata", "namespace") ?? "default",
    parent: textAt(resource, "parent"),
    // Deleting a patch leaves the object.
    isKept: resource["retainOnDelete"] === true || /Patch$/.test(textAt(resource, "type") ?? ""),
  }));
  const namespaces = objects
    .filter(({ type, isKept }) => type === "kubernetes:core/v1:Namespace" && !isKept)
    .map(({ name }) => name);
  const claims = objects.filter(({ type }) => type === "kubernetes:core/v1:PersistentVolumeClaim");
  const isLeft = ({ isKept, namespace }: (typeof claims)[number]): boolean =>
    isKept && !namespaces.includes(namespace);
  return { lost: claims.filter((one) => !isLeft(one)), left: claims.filter(isLeft), namespaces };
}

/** Names the volumes that `destroy` deletes, and those that it leaves; "" if there are none. */
export function volumesSentence(resources: readonly JsonObject[]): string {
  const { lost, left } = fateOf(resources);
  const names = (some: readonly Claim[]): string => enumerated(some.map(({ name }) => name).sort());
  return [
    lost.length === 0 ? "" : ` Volumes that go, with all data: ${names(lost)}.`,
    left.length === 0 ? "" : ` Volumes that stay: ${names(left)}.`,
  ].join("");
}
