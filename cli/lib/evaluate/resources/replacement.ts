import { createHmac } from "node:crypto";
import { getKind } from "../../kubernetes/objects";
import { getValue, type JsonObject, mapObject, sortKeysDeep } from "../../util/json";
import type { Registration } from "./registration";
import { revealSecrets } from "./secrets";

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

/**
 * Lists the fields whose change replaces an object. `changesInPlace` exempts the data of mutable ConfigMaps and
 * Secrets.
 */
export function listImmutableFields(inputs: JsonObject, changesInPlace = false): string[] {
  const ofKind = replacingFields[getKind(inputs)] ?? [];
  const immutable = changesInPlace
    ? ofKind.filter((field) => !contentFields.includes(field))
    : ofKind;
  return ["metadata.name", "metadata.namespace", ...immutable];
}

/** Returns true if any input change regenerates the resource's values. */
export function isGeneratedResource(type: string): boolean {
  return /^(random:index\/|tls:index\/privateKey:)/.test(type);
}

/**
 * Returns an HMAC of all inputs whose change replaces a resource. Embedded in generated values, it makes two
 * evaluations differ exactly where an update would. The key prevents guessing secrets from the hash.
 */
export function computeIdentityHash(
  { type, inputs, changesInPlace, lifecycle }: Registration,
  key: string,
): string {
  const { ignoreChanges = [], replaceOnChanges = [] } = lifecycle ?? {};
  const plain = mapObject(inputs, revealSecrets);
  const fields = [...listImmutableFields(plain, changesInPlace), ...replaceOnChanges];
  const parts = type.startsWith("kubernetes:")
    ? fields.map((field) => [field, getValue(plain, ...field.split(".")) ?? null] as const)
    : isGeneratedResource(type)
      ? Object.entries(plain)
      : [];
  const relevant = parts.filter(
    ([field]) => !ignoreChanges.some((path) => `${field}.`.startsWith(`${path}.`)),
  );
  const text = JSON.stringify(sortKeysDeep(Object.fromEntries(relevant)));
  return createHmac("sha256", key).update(text).digest("hex").slice(0, 8);
}
