import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { packageName } from "../util";
import { valueAt } from "../validation";

/** Metadata of a namespace, as the API server describes it. */
export type FoundNamespace = pulumi.Unwrap<k8s.types.input.meta.v1.ObjectMeta>;

/** The label that the API server gives to each namespace: its name. */
export const nameLabel = "kubernetes.io/metadata.name";

const enforceLabel = "pod-security.kubernetes.io/enforce";

/** Labels that mark a namespace as a front-end's own, and set its Pod Security. */
export function namespaceLabels(name: string, level: string): Record<string, string> {
  return { ...ownLabels(name), [enforceLabel]: level };
}

function ownLabels(name: string): Record<string, string> {
  return {
    "app.kubernetes.io/managed-by": packageName,
    "app.kubernetes.io/instance": name,
  };
}

/** True if a front-end of this name made the namespace: it has the front-end's labels, or was just made for it. */
export function isOwn(found: FoundNamespace, name: string): boolean {
  return hasOwnLabels(found.labels, name) || isJustMade(found);
}

/** True if these are labels of a namespace that a front-end of this name made. */
export function hasOwnLabels(labels: unknown, name: string): boolean {
  return Object.entries(ownLabels(name)).every(([key, value]) => valueAt(labels, [key]) === value);
}

/** Pod Security that a namespace enforces; without a label of its own the cluster's default, as a rule "privileged". */
export function enforcedLevel({ labels = {} }: FoundNamespace): string {
  return labels[enforceLabel] ?? "privileged";
}

// The creator of a namespace owns the label with its name, since the time of its creation. A program that declares the
// same label later shares it, without a time of its own since nothing changed.
function isJustMade({ creationTimestamp = "", managedFields = [] }: FoundNamespace): boolean {
  const made = Date.parse(creationTimestamp);
  const owners = managedFields.filter(({ fieldsV1 = {} }) =>
    JSON.stringify(fieldsV1).includes(`"f:${nameLabel}"`),
  );
  return (
    owners.some(({ time = "" }) => Math.abs(Date.parse(time) - made) <= 2000) &&
    owners.every(
      ({ manager = "", operation }) =>
        operation === "Apply" && manager.startsWith("pulumi-kubernetes-"),
    )
  );
}
