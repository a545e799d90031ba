import type * as k8s from "@pulumi/kubernetes";
import { type Replicated } from "../kubernetes";

// A StatefulSet recreates a deleted PVC without any update, so no hook can prevent starting on an empty volume. The pod
// needs a record outside its volume that the front-end has run before. The start Job stores it in a ConfigMap that the
// StatefulSet owns. The ConfigMap isn't declared, because rendered manifests would then contain it before the first
// start.

/** Returns the name of the ConfigMap that exists once the front-end has started. */
export function getStartedMarkerName(frontEnd: string): string {
  return `${frontEnd}-started`;
}

/** Returns the RBAC rule and the variable that let the start Job create the marker. */
export function getStartedMarkerAccess(frontEnd: string): {
  readonly rule: k8s.types.input.rbac.v1.PolicyRule;
  readonly variable: k8s.types.input.core.v1.EnvVar;
} {
  const name = getStartedMarkerName(frontEnd);
  return {
    // The Job uses server-side apply, because RBAC can restrict that to one object name, unlike a POST.
    rule: {
      apiGroups: [""],
      resources: ["configmaps"],
      resourceNames: [name],
      verbs: ["create", "patch"],
    },
    variable: { name: "OPENNEBULA_STARTED_MARKER", value: name },
  };
}

/** Builds the pod part that stops a single replica from starting on an empty volume. Replicas resync each other. */
export function buildStartedMarkerPart({ name, replicas }: Replicated): {
  readonly oned?: { readonly env: k8s.types.input.core.v1.EnvVar[] };
} {
  if (replicas > 1) return {};
  const configMapKeyRef = { name: getStartedMarkerName(name), key: "name", optional: true };
  return { oned: { env: [{ name: "OPENNEBULA_STARTED_MARKER", valueFrom: { configMapKeyRef } }] } };
}
