import { createHmac } from "node:crypto";
import { asObject, type JsonObject, ordered, textAt, valueAt } from "../../util/json";
import type { Registration } from "./resource";
import { revealed } from "./secrets";

const contentFields = ["data", "binaryData", "stringData"];

// Fields that Pulumi's Kubernetes provider can't change in place, by kind.
const replacingFields: Readonly<Record<string, readonly string[]>> = {
  ClusterRoleBinding: ["roleRef"],
  ConfigMap: contentFields,
  DaemonSet: ["spec.selector"],
  Deployment: ["spec.selector"],
  Job: ["spec.completions", "spec.parallelism", "spec.selector", "spec.template"],
  PersistentVolumeClaim: [
    "spec.accessModes",
    "spec.selector",
    "spec.storageClassName",
    "spec.volumeName",
  ],
  Pod: ["spec"],
  ResourceQuota: ["spec.scopes"],
  RoleBinding: ["roleRef"],
  Secret: ["type", ...contentFields],
  Service: ["spec.clusterIP"],
  StatefulSet: [
    "spec.podManagementPolicy",
    "spec.revisionHistoryLimit",
    "spec.selector",
    "spec.serviceName",
    "spec.volumeClaimTemplates",
  ],
  StorageClass: ["parameters", "provisioner"],
};

/** Fields of an object whose change replaces it. `changesInPlace` if its provider changes its content in place. */
export function fixedFields(inputs: JsonObject, changesInPlace = false): string[] {
  const own = replacingFields[textAt(inputs, "kind") ?? ""] ?? [];
  const fixed = changesInPlace ? own.filter((field) => !contentFields.includes(field)) : own;
  return ["metadata.name", "metadata.namespace", ...fixed];
}

/** True if a resource's values are made from its inputs, so that other inputs make other values. */
export function isMadeWhole(type: string): boolean {
  return /^(random:index\/|tls:index\/privateKey:)/.test(type);
}

/**
 * A digest of everything whose change replaces a resource. As a part of generated values, it makes two rehearsals
 * differ exactly where an update would. The key keeps secrets from being guessed by it.
 */
export function identityOf(
  { type, inputs, changesInPlace, lifecycle }: Registration,
  key: string,
): string {
  const { ignored = [] } = lifecycle ?? {};
  const open = asObject(revealed(inputs));
  const fields = fixedFields(open, changesInPlace);
  const parts = type.startsWith("kubernetes:")
    ? fields.map((field) => [field, valueAt(open, ...field.split(".")) ?? null] as const)
    : isMadeWhole(type)
      ? Object.entries(open)
      : [];
  const counting = parts.filter(
    ([field]) => !ignored.some((path) => `${field}.`.startsWith(`${path}.`)),
  );
  const text = JSON.stringify(ordered(Object.fromEntries(counting)));
  return createHmac("sha256", key).update(text).digest("hex").slice(0, 8);
}
