import { getPlainString } from "../util/serialized";
import type { Condition, Deployment, Job, KubeObject, PodSpec, Secret, StatefulSet } from "./kinds";

export function getKind(object: KubeObject): string {
  return object.kind ?? "";
}

export function getName(object: KubeObject): string | undefined {
  return getPlainString(object.metadata?.name);
}

export function getNamespace(object: KubeObject): string | undefined {
  return getPlainString(object.metadata?.namespace);
}

/** Returns an object's name and namespace, where the namespace defaults to "default". */
export function getObjectKey(object: KubeObject): { name: string; namespace: string } {
  return { name: getName(object) ?? "", namespace: getNamespace(object) ?? "default" };
}

/** Returns the number of replicas that a workload requests. */
export function getReplicas(
  workload: (KubeObject & { spec?: { replicas?: number | string } }) | undefined,
): number {
  // In a rendered manifest, a value that is unknown until deployment is a placeholder string.
  return Number(workload?.spec?.replicas ?? 1);
}

/** Returns the spec of a workload's pod template. */
export function getPodSpec(workload: Deployment | Job | StatefulSet | undefined): PodSpec {
  return workload?.spec?.template?.spec ?? {};
}

/** Returns a list of strings in a rendered manifest, or an empty list if a placeholder replaces the whole list. */
export function listKnownStrings(list: string[] | undefined): string[] {
  return Array.isArray(list) ? list : [];
}

/** Returns the decoded value of a key in a Secret, or undefined if the key is missing or empty. */
export function getSecretValue(secret: Secret | undefined, key: string): string | undefined {
  const value = secret?.data?.[key];
  return value ? Buffer.from(value, "base64").toString() : undefined;
}

/** Builds an entry of `ownerReferences` that refers to a live object. */
export function buildOwnerReference(owner: KubeObject, apiVersion: string, kind: string) {
  return {
    apiVersion,
    kind,
    name: getName(owner) ?? "",
    uid: owner.metadata?.uid ?? "",
  };
}

export function getLabel(object: KubeObject | undefined, key: string): string | undefined {
  return getPlainString(object?.metadata?.labels?.[key]);
}

export function getAnnotation(object: KubeObject | undefined, key: string): string | undefined {
  return getPlainString(object?.metadata?.annotations?.[key]);
}

export function isTerminating(object: KubeObject): boolean {
  return Boolean(object.metadata?.deletionTimestamp);
}

/** Returns true if the object has all of the given labels. */
export function hasLabels(object: KubeObject, selector: object): boolean {
  return Object.entries(selector).every(([key, value]) => getLabel(object, key) === value);
}

export function findStatusCondition(
  object: { readonly status?: { readonly conditions?: readonly Condition[] } } | undefined,
  type: string,
): Condition | undefined {
  return object?.status?.conditions?.find((condition) => condition.type === type);
}

/** Returns a copy sorted by creation time, newest first. */
export function sortNewestFirst<T extends KubeObject>(objects: readonly T[]): T[] {
  const getTime = (object: T) => object.metadata?.creationTimestamp ?? "";
  return [...objects].sort((a, b) => (getTime(a) < getTime(b) ? 1 : -1));
}
