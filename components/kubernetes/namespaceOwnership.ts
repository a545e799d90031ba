import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { packageName } from "../util";
import { valueAt } from "../validation";

/** Metadata of a live namespace. */
export type LiveNamespace = pulumi.Unwrap<k8s.types.input.meta.v1.ObjectMeta>;

/** Label that the API server sets to the name of each namespace. */
export const namespaceNameLabel = "kubernetes.io/metadata.name";

const enforceLabel = "pod-security.kubernetes.io/enforce";

/** Returns the labels that mark a namespace as managed by a front-end, and set its Pod Security level. */
export function getNamespaceLabels(name: string, level: string): Record<string, string> {
  return { ...getOwnerLabels(name), [enforceLabel]: level };
}

function getOwnerLabels(name: string): Record<string, string> {
  return { "app.kubernetes.io/managed-by": packageName, "app.kubernetes.io/instance": name };
}

/** Returns true if the front-end `name` created the namespace: it has the owner labels, or was just created. */
export function isManagedNamespace(namespace: LiveNamespace, name: string): boolean {
  return hasOwnerLabels(namespace.labels, name) || isCreatedByPatch(namespace);
}

/** Returns true if `labels` mark a namespace as managed by the front-end `name`. */
export function hasOwnerLabels(labels: unknown, name: string): boolean {
  return Object.entries(getOwnerLabels(name)).every(
    ([key, value]) => valueAt(labels, [key]) === value,
  );
}

/** Returns the Pod Security level that a namespace enforces. Without the label, assumes the default, "privileged". */
export function getPodSecurityLevel({ labels = {} }: LiveNamespace): string {
  return labels[enforceLabel] ?? "privileged";
}

// Returns true if our patch created the namespace, as opposed to finding it. The evidence is a `managedFields` entry
// for the name label whose timestamp equals the creation time.
function isCreatedByPatch({ creationTimestamp = "", managedFields = [] }: LiveNamespace): boolean {
  const createdAt = Date.parse(creationTimestamp);
  const owners = managedFields.filter(({ fieldsV1 = {} }) =>
    JSON.stringify(fieldsV1).includes(`"f:${namespaceNameLabel}"`),
  );
  return (
    owners.some(({ time = "" }) => Math.abs(Date.parse(time) - createdAt) <= 2000) &&
    owners.every(
      ({ manager = "", operation }) =>
        operation === "Apply" && manager.startsWith("pulumi-kubernetes-"),
    )
  );
}
