import type { KubeApi } from "../kubernetes/client";
import { getName } from "../kubernetes/objectMeta";
import type { DesiredState } from "../pulumi/desiredState";
import { type JsonObject, getObject, getObjects, getString, getValue } from "../util/json";

/** A stack's desired state, and a client for its cluster. */
export interface PreflightContext {
  readonly api: KubeApi;
  readonly stack: DesiredState;
}

export function usesHostNetwork(statefulSet: JsonObject): boolean {
  return getValue(statefulSet, "spec", "template", "spec", "hostNetwork") === true;
}

/** Finds the named StorageClass or IngressClass, or else the default one. `existing` lists all names. */
export async function findClass(
  api: KubeApi,
  [apiVersion, kind]: readonly [apiVersion: string, kind: string],
  name: string | undefined,
) {
  const classes = await api.list(apiVersion, kind);
  const isDefault = (candidate: JsonObject): boolean =>
    Object.entries(getObject(candidate, "metadata", "annotations")).some(
      ([key, value]) => key.endsWith("kubernetes.io/is-default-class") && value === "true",
    );
  const chosen = classes.find((candidate) =>
    name === undefined ? isDefault(candidate) : getName(candidate) === name,
  );
  return { chosen, existing: classes.map(getName).join(", ") || "none" };
}

/** Returns whether an object's condition is true, and the condition's message in parentheses. */
export function readCondition(object: JsonObject, type: string) {
  const condition = getObjects(object, "status", "conditions").find(
    (item) => item["type"] === type,
  );
  const text = getString(condition, "message");
  const message = text === undefined ? "" : ` (${text})`;
  return { isTrue: condition?.["status"] === "True", message };
}
