import { createHash, scryptSync } from "node:crypto";
import type { KubeObject, ObjectMeta, StatefulSet } from "../kubernetes/kinds";
import { getKind, getName } from "../kubernetes/objects";
import {
  asObject,
  getValue,
  isObject,
  type JsonObject,
  mapObject,
  sortKeysDeep,
} from "../util/json";
import { getKnownObject, getPlainString, listKnownItems } from "../util/serialized";
import type { ResourceRequest } from "./resources/registration";
import { listImmutableFields } from "./resources/replacement";
import {
  concealSecrets,
  isSecret,
  mapScalars,
  createPlaceholder,
  placeholderPrefix,
  revealSecrets,
} from "./resources/secrets";

/** A Kubernetes object as it would be applied. */
export interface Manifest {
  /** The object that is written to disk. */
  readonly content: JsonObject;
  /** The object for display, which never contains secrets. */
  readonly shown: JsonObject;
  /** True if `content` contains plaintext secrets. */
  readonly confidential: boolean;
}

const clusterScoped = new Set(
  (
    "APIService CertificateSigningRequest ClusterRole ClusterRoleBinding ClusterTrustBundle CSIDriver CSINode " +
    "CustomResourceDefinition FlowSchema IngressClass MutatingWebhookConfiguration Namespace Node PersistentVolume " +
    "PriorityClass PriorityLevelConfiguration RuntimeClass StorageClass ValidatingAdmissionPolicy " +
    "ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration VolumeAttachment"
  ).split(" "),
);

/**
 * Renders a resource as the object that would be applied. An unnamed object gets `generatedName`, or else a name with a
 * hash of its content.
 */
export function renderManifest(
  request: ResourceRequest,
  withSecrets: boolean,
  namespace: string | undefined,
  generatedName?: string,
): Manifest {
  const owner = getName(request.inputs) ?? request.name;
  const base = omitEmptyEnvValues(addClaimTemplateKinds(applyDefaults(request.inputs, namespace)));
  const hidden = conceal(base, owner);
  const open = withSecrets ? reveal(base, owner) : hidden;
  const confidential = withSecrets && JSON.stringify(open) !== JSON.stringify(hidden);
  const name = getName(open) ?? generatedName ?? generateName(request, open, confidential);
  const content = finalizeManifest(open, name);
  const shown = confidential ? finalizeManifest(hidden, name) : content;
  return { content, shown, confidential };
}

function applyDefaults(inputs: KubeObject, namespace: string | undefined): JsonObject {
  const declared = getKnownObject(inputs.metadata) ?? {};
  if (isSecret(declared)) return inputs;
  const metadata = omitPulumiAnnotations(declared);
  const isScoped = !clusterScoped.has(getKind(inputs));
  const known = getPlainString(metadata.namespace) ?? (isScoped ? namespace : undefined);
  return {
    ...inputs,
    metadata: known === undefined ? metadata : { ...metadata, namespace: known },
  };
}

/**
 * Adds `apiVersion` and `kind` to `volumeClaimTemplates`, as the API server does. Otherwise Argo CD reports permanent
 * drift.
 */
function addClaimTemplateKinds(object: StatefulSet): JsonObject {
  const templates = listKnownItems(object.spec?.volumeClaimTemplates);
  if (templates.length === 0) return object;
  const kind = { apiVersion: "v1", kind: "PersistentVolumeClaim" };
  const volumeClaimTemplates = templates.map((template) => ({ ...kind, ...template }));
  return { ...object, spec: { ...object.spec, volumeClaimTemplates } };
}

/**
 * Drops empty `value` fields of environment variables, as the API server does. Otherwise Argo CD reports permanent
 * drift.
 */
function omitEmptyEnvValues(object: JsonObject): JsonObject {
  return mapObject(object, (member, key) => {
    if (!Array.isArray(member)) return isObject(member) ? omitEmptyEnvValues(member) : member;
    const items = member.map((item) => (isObject(item) ? omitEmptyEnvValues(item) : item));
    if (key !== "env") return items;
    return items.map((item) => {
      const { value, ...rest } = asObject(item);
      return value === "" ? rest : item;
    });
  });
}

// Removes annotations that only the provider reads, and `annotations` itself if nothing is left in it.
function omitPulumiAnnotations(metadata: ObjectMeta): ObjectMeta {
  const { annotations, ...rest } = metadata;
  if (annotations === undefined || isSecret(annotations)) return metadata;
  const kept = Object.entries(getKnownObject(annotations) ?? {}).filter(
    ([key]) => !key.startsWith("pulumi.com/"),
  );
  return kept.length === 0 ? rest : { ...rest, annotations: Object.fromEntries(kept) };
}

function conceal(object: JsonObject, owner: string): JsonObject {
  const data = mapSecretData(object, (path) => createPlaceholder(owner, ...path));
  return asObject(concealSecrets(data, owner));
}

function reveal(object: JsonObject, owner: string): JsonObject {
  // If a value contains a placeholder for an unknown secret, replace the whole value with the placeholder. The pod's
  // startup check only detects values that start with one.
  const open = (path: readonly string[], value: string): string =>
    value.includes(placeholderPrefix) ? createPlaceholder(owner, ...path) : value;
  return asObject(revealSecrets(mapSecretData(object, open)));
}

/** Maps the values of a Secret. Returns other objects unchanged. */
function mapSecretData(
  object: JsonObject,
  change: (path: readonly string[], value: string) => string,
): JsonObject {
  if (getKind(object) !== "Secret") return object;
  const changeBase64: typeof change = (path, value) => {
    const text = Buffer.from(value, "base64").toString("latin1");
    return Buffer.from(change(path, text), "latin1").toString("base64");
  };
  return mapObject(object, (value, key) => {
    const changeText = key === "stringData" ? change : key === "data" ? changeBase64 : undefined;
    if (changeText === undefined) return value;
    return mapScalars(value, [], (path, scalar) => changeText(path, String(scalar)));
  });
}

/**
 * Returns the fields that determine an automatic name. For Secrets and ConfigMaps, labels are excluded: they change
 * with each version, and users create Secrets manually under that name.
 */
function getHashedFields(content: JsonObject): JsonObject {
  const kind = getKind(content);
  if (kind !== "Secret" && kind !== "ConfigMap") return content;
  const named: JsonObject = { kind };
  for (const field of listImmutableFields(content)) {
    named[field] = getValue(content, ...field.split(".")) ?? null;
  }
  return named;
}

function generateName(
  request: ResourceRequest,
  content: KubeObject,
  confidential: boolean,
): string {
  const stem = getPlainString(content.metadata?.generateName) ?? `${request.name}-`;
  const text = JSON.stringify(sortKeysDeep(getHashedFields(content)));
  // Hash secret content with scrypt: the name is public, so a fast hash would allow brute-forcing a weak password.
  const hash = confidential
    ? scryptSync(text, "name of a secret", 4, { N: 2 ** 14 })
    : createHash("sha256").update(text).digest();
  return stem + hash.toString("hex").slice(0, 8);
}

/** Sets an object's name and sorts its keys into canonical order. */
export function finalizeManifest(object: KubeObject, name: string): JsonObject {
  const { generateName: _, ...metadata } = getKnownObject(object.metadata) ?? {};
  const named = { ...object, metadata: { ...metadata, name } };
  return asObject(sortKeysDeep(named, ["apiVersion", "kind", "metadata"]));
}
