import { createHash, scryptSync } from "node:crypto";
import { nameOf } from "../../kubernetes/objectMeta";
import {
  asObject,
  isObject,
  mapObject,
  objectAt,
  objectsAt,
  ordered,
  textAt,
  valueAt,
  type JsonObject,
} from "../../util/json";
import { fixedFields } from "../resources/replacementFields";
import type { Request } from "../resources/resource";
import {
  concealed,
  isSecret,
  mapScalars,
  placeholder,
  placeholderPrefix,
  revealed,
} from "../resources/secrets";

/** A Kubernetes object as it would be applied. */
export interface Manifest {
  /** As it is written. */
  readonly content: JsonObject;
  /** As it is shown: no secret in it in any case. */
  readonly shown: JsonObject;
  /** `content` holds secrets in the clear. */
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
 * Renders a resource as the object that would be applied. `generatedName` is for an object without a name. Default: a
 * name with a hash of its content.
 */
export function manifestOf(
  request: Request,
  withSecrets: boolean,
  namespace: string | undefined,
  generatedName?: string,
): Manifest {
  const subject = subjectOf(request);
  const base = withoutEmptyValues(withClaimKinds(withDefaults(request.inputs, namespace)));
  const hidden = conceal(base, subject);
  const open = withSecrets ? reveal(base, subject) : hidden;
  const confidential = withSecrets && JSON.stringify(open) !== JSON.stringify(hidden);
  const name = nameOf(open) ?? generatedName ?? automaticName(request, open, confidential);
  const content = finished(open, name);
  const shown = confidential ? finished(hidden, name) : content;
  return { content, shown, confidential };
}

/** The name in an object's placeholders: the object's own, if it is known already. */
function subjectOf(request: Request): string {
  const name = objectAt(request.inputs, "metadata")["name"];
  return typeof name === "string" && name !== "" ? name : request.name;
}

function withDefaults(inputs: JsonObject, namespace: string | undefined): JsonObject {
  const given = objectAt(inputs, "metadata");
  if (isSecret(given)) return inputs;
  const metadata = withoutPulumi(given);
  const isScoped = !clusterScoped.has(textAt(inputs, "kind") ?? "");
  const known = textAt(metadata, "namespace") ?? (isScoped ? namespace : undefined);
  return {
    ...inputs,
    metadata: { ...metadata, ...(known === undefined ? {} : { namespace: known }) },
  };
}

/** Kubernetes adds these to claim templates, and Argo CD would find a difference at each look. */
function withClaimKinds(object: JsonObject): JsonObject {
  const claims = objectsAt(object, "spec", "volumeClaimTemplates");
  if (claims.length === 0) return object;
  const kind = { apiVersion: "v1", kind: "PersistentVolumeClaim" };
  const volumeClaimTemplates = claims.map((claim) => ({ ...kind, ...claim }));
  return { ...object, spec: { ...objectAt(object, "spec"), volumeClaimTemplates } };
}

/** Kubernetes leaves out the empty value of a variable, and Argo CD would find a difference here as well. */
function withoutEmptyValues(object: JsonObject): JsonObject {
  return mapObject(object, (member, key) => {
    if (!Array.isArray(member)) return isObject(member) ? withoutEmptyValues(member) : member;
    const items = member.map((item) => (isObject(item) ? withoutEmptyValues(item) : item));
    if (key !== "env") return items;
    return items.map((item) => {
      const { value, ...rest } = asObject(item);
      return value === "" ? rest : item;
    });
  });
}

// Removes annotations that only the provider reads, and `annotations` itself if nothing is left in it.
function withoutPulumi(metadata: JsonObject): JsonObject {
  const { annotations, ...rest } = metadata;
  if (annotations === undefined || isSecret(annotations)) return metadata;
  const kept = Object.entries(objectAt(metadata, "annotations")).filter(
    ([key]) => !key.startsWith("pulumi.com/"),
  );
  return kept.length === 0 ? rest : { ...rest, annotations: Object.fromEntries(kept) };
}

function conceal(object: JsonObject, subject: string): JsonObject {
  const data = mapSecretData(object, (path) => placeholder(subject, ...path));
  return asObject(concealed(data, subject));
}

function reveal(object: JsonObject, subject: string): JsonObject {
  // A value that contains a placeholder is replaced as a whole: the image's `prepare` role refuses values that begin with one.
  const open = (path: readonly string[], value: string): string =>
    value.includes(placeholderPrefix) ? placeholder(subject, ...path) : value;
  return asObject(revealed(mapSecretData(object, open)));
}

/** Changes the values of a Secret; other objects stay as they are. */
function mapSecretData(
  object: JsonObject,
  change: (path: readonly string[], value: string) => string,
): JsonObject {
  if (object["kind"] !== "Secret") return object;
  const encoded: typeof change = (path, value) => {
    const text = Buffer.from(value, "base64").toString("latin1");
    return Buffer.from(change(path, text), "latin1").toString("base64");
  };
  return mapObject(object, (value, key) => {
    const changeText = key === "stringData" ? change : key === "data" ? encoded : undefined;
    if (changeText === undefined) return value;
    return mapScalars(value, [], (path, scalar) => changeText(path, String(scalar)));
  });
}

/** What another name stands for. The labels of a Secret change with each version, and people make Secrets by hand. */
function namedBy(content: JsonObject): JsonObject {
  const kind = textAt(content, "kind") ?? "";
  if (kind !== "Secret" && kind !== "ConfigMap") return content;
  const named: JsonObject = { kind };
  for (const field of fixedFields(content)) {
    named[field] = valueAt(content, ...field.split(".")) ?? null;
  }
  return named;
}

function automaticName(request: Request, content: JsonObject, confidential: boolean): string {
  const stem = textAt(content, "metadata", "generateName") ?? `${request.name}-`;
  const text = JSON.stringify(ordered(namedBy(content)));
  // A name is public: from a fast hash in it, a weak password could be guessed.
  const hash = confidential
    ? scryptSync(text, "name of a secret", 4, { N: 2 ** 14 })
    : createHash("sha256").update(text).digest();
  return stem + hash.toString("hex").slice(0, 8);
}

/** An object under its name, with its keys in one order. */
export function finished(object: JsonObject, name: string): JsonObject {
  const { generateName: _, ...metadata } = objectAt(object, "metadata");
  return asObject(
    ordered({ ...object, metadata: { ...metadata, name } }, ["apiVersion", "kind", "metadata"]),
  );
}
