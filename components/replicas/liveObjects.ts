import type { ObjectReference } from "../kubernetes";
import type { Node, Pod } from "../kubeTypes";

/** Reads objects from the cluster. A rejected request throws an error with the HTTP status in `code`. */
export interface ObjectReader {
  /** Returns an object, or undefined if it doesn't exist. */
  find(reference: ObjectReference): Promise<object | undefined>;
  /** Lists the objects of a kind. */
  list(apiVersion: string, kind: string, namespace?: string): Promise<object[]>;
}

/** Returns the condition of a type in the status of a pod or node. */
export function findCondition(object: Pod | Node, type: string) {
  return object.status?.conditions?.find((condition) => condition.type === type);
}

/** Returns true if a pod or node has the condition Ready. */
export function isReady(object: Pod | Node): boolean {
  return findCondition(object, "Ready")?.status === "True";
}

/** Sentinel for a cluster-scoped object that the user isn't allowed to read. */
export const forbidden = Symbol("forbidden");

/** Awaits a read of Nodes or PersistentVolumes, and returns `forbidden` if RBAC denies it. */
export async function allowForbidden<T>(request: Promise<T>): Promise<T | typeof forbidden> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === 403) return forbidden;
    throw error;
  }
}
