import type { Api } from "../kubernetes/client";
import { nameOf } from "../kubernetes/objectMeta";
import type { RehearsedStack } from "../pulumi/desiredState";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../util/json";

/** A stack, and the cluster that it is deployed to. */
export interface Subject {
  readonly api: Api;
  readonly stack: RehearsedStack;
}

/** True if the pods of a StatefulSet are in the network of their nodes. */
export function usesHostNetwork(statefulSet: JsonObject): boolean {
  return valueAt(statefulSet, "spec", "template", "spec", "hostNetwork") === true;
}

/** The class that an object names, or else the default one; and the names of all. */
export async function classOf(
  api: Api,
  [apiVersion, kind]: readonly [apiVersion: string, kind: string],
  wanted: string | undefined,
) {
  const classes = await api.list(apiVersion, kind);
  const isDefault = (one: JsonObject): boolean =>
    Object.entries(objectAt(one, "metadata", "annotations")).some(
      ([key, value]) => key.endsWith("kubernetes.io/is-default-class") && value === "true",
    );
  const chosen = classes.find((one) =>
    wanted === undefined ? isDefault(one) : nameOf(one) === wanted,
  );
  return { chosen, existing: classes.map(nameOf).join(", ") || "none" };
}

/** State of an object's condition, and its message in parentheses. */
export function conditionOf(
  object: JsonObject,
  type: string,
): { readonly isTrue: boolean; readonly message: string } {
  const found = objectsAt(object, "status", "conditions").find((one) => one["type"] === type);
  const message = textAt(found, "message");
  return {
    isTrue: found?.["status"] === "True",
    message: message === undefined ? "" : ` (${message})`,
  };
}
