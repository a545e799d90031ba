import type { Api } from "../kubernetes/client";
import { nameOf } from "../kubernetes/objectMeta";
import type { RehearsedStack } from "../pulumi/desiredState";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../util/json";

/** A stack's desired state, and a client for its cluster. */
export interface Subject {
  readonly api: Api;
  readonly stack: RehearsedStack;
}

export function usesHostNetwork(statefulSet: JsonObject): boolean {
  return valueAt(statefulSet, "spec", "template", "spec", "hostNetwork") === true;
}

/** Finds the named StorageClass or IngressClass, or else the default one. `existing` lists all names. */
export async function classOf(
  api: Api,
  [apiVersion, kind]: readonly [apiVersion: string, kind: string],
  name: string | undefined,
) {
  const classes = await api.list(apiVersion, kind);
  const isDefault = (candidate: JsonObject): boolean =>
    Object.entries(objectAt(candidate, "metadata", "annotations")).some(
      ([key, value]) => key.endsWith("kubernetes.io/is-default-class") && value === "true",
    );
  const chosen = classes.find((candidate) =>
    name === undefined ? isDefault(candidate) : nameOf(candidate) === name,
  );
  return { chosen, existing: classes.map(nameOf).join(", ") || "none" };
}

/** Returns whether an object's condition is true, and the condition's message in parentheses. */
export function conditionOf(object: JsonObject, type: string) {
  const condition = objectsAt(object, "status", "conditions").find((item) => item["type"] === type);
  const text = textAt(condition, "message");
  const message = text === undefined ? "" : ` (${text})`;
  return { isTrue: condition?.["status"] === "True", message };
}
