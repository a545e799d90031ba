import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { packageName } from "../util";
import {
  annotationKeyRule,
  checkInput,
  labelKeyRule,
  labelValueRule,
  type Problems,
  type Rule,
} from "../validation";
import type { Scope, ScopeSettings } from "./scope";

type ObjectMeta = k8s.types.input.meta.v1.ObjectMeta;

const frontEndComponent = "front-end";

/** Returns the labels that select the front-end pods. They must never vary: a StatefulSet's selector is immutable. */
export function getSelectorLabels({ name }: Pick<Scope, "name">): Record<string, string> {
  return {
    "app.kubernetes.io/name": "opennebula",
    "app.kubernetes.io/instance": name,
    "app.kubernetes.io/component": frontEndComponent,
  };
}

/** Label that the leader pod sets on itself if there are several replicas. */
export const leaderLabel: Readonly<Record<string, string>> = {
  "opennebula-kubernetes/leader": "true",
};

/** Name and replica count of a front-end. */
export interface Replicated {
  readonly name: string;
  readonly replicas: number;
}

/** Returns the selector for the pod that serves clients: the leader, or the only pod. */
export function getClientSelector({ name, replicas }: Replicated): Record<string, string> {
  // For one replica, select the first pod by name, because the other pods still exist during a scale-down.
  const first = { "statefulset.kubernetes.io/pod-name": getPodName(name) };
  return { ...getSelectorLabels({ name }), ...(replicas > 1 ? leaderLabel : first) };
}

/** Returns the labels that every object has. */
export function getCommonLabels(
  { name, version, labels }: Pick<Scope, "name" | "version" | "labels">,
  component: string = frontEndComponent,
): Record<string, pulumi.Input<string>> {
  return {
    ...labels,
    "app.kubernetes.io/version": version,
    "app.kubernetes.io/part-of": "opennebula",
    "app.kubernetes.io/managed-by": packageName,
    ...getSelectorLabels({ name }),
    "app.kubernetes.io/component": component,
  };
}

/** Builds the metadata of an object with a fixed name. */
export function buildObjectMetadata(
  name: string,
  scope: ScopeSettings,
  component?: string,
): ObjectMeta {
  return { ...buildAutonamedMetadata(scope, component), name };
}

/** Builds the metadata of an auto-named object. New content creates a new object, which restarts the pods. */
export function buildAutonamedMetadata(
  scope: ScopeSettings,
  component: string = frontEndComponent,
): ObjectMeta {
  return {
    namespace: scope.namespace,
    labels: getCommonLabels(scope, component),
    annotations: getObjectAnnotations(scope),
  };
}

/**
 * Returns the annotations that every object has. Without `patchForce`, a refreshing preview after `kubectl edit` would
 * fail with a field conflict instead of showing that the declared fields are restored.
 */
export function getObjectAnnotations({
  annotations,
}: Pick<Scope, "annotations">): Record<string, pulumi.Input<string>> {
  return { ...annotations, "pulumi.com/patchForce": "true" };
}

/** Returns the user's annotations as metadata. Omits an empty map, which would clutter manifests and previews. */
export function getUserAnnotations({
  annotations,
}: Pick<Scope, "annotations">): Pick<ObjectMeta, "annotations"> {
  return Object.keys(annotations).length === 0 ? {} : { annotations };
}

/** Returns the start of the names of a front-end's resources, or of those that belong to one of its components. */
export function getResourcePrefix({ name }: Pick<Scope, "name">, component?: string): string {
  return component === undefined ? name : `${name}-${component}`;
}

/** Returns the name of the headless Service, which provides the pods' DNS names. */
export function getHeadlessName(name: string): string {
  return `${name}-headless`;
}

/** Returns the name of a StatefulSet's pod. */
export function getPodName(name: string, ordinal = 0): string {
  return `${name}-${ordinal}`;
}

/** Name of the data volume and of its entry in `volumeClaimTemplates`. */
export const dataVolume = "data";

/** Returns the name that a StatefulSet gives to the data PVC of a pod. */
export function getDataClaimName(name: string, ordinal = 0): string {
  return `${dataVolume}-${getPodName(name, ordinal)}`;
}

/** Components of an in-cluster DNS name. */
export interface ClusterDnsName {
  readonly name: string;
  readonly namespace: pulumi.Input<string>;
  readonly clusterDomain: string;
}

/** Returns the in-cluster DNS name of the first pod. */
export function getPodDnsName({ name, ...domain }: ClusterDnsName): pulumi.Output<string> {
  return getServiceDnsName({ ...domain, name: `${getPodName(name)}.${getHeadlessName(name)}` });
}

/** Returns the in-cluster DNS name of a Service. */
export function getServiceDnsName(service: ClusterDnsName): pulumi.Output<string> {
  return pulumi.interpolate`${service.name}.${service.namespace}.svc.${service.clusterDomain}`;
}

/** Returns undefined for an empty list, which would clutter manifests and previews. */
export function omitIfEmpty<T>(items: T[]): T[] | undefined {
  return items.length > 0 ? items : undefined;
}

type StringMap = Readonly<Record<string, pulumi.Input<string>>>;

/** Kubernetes' limit for the total size of an object's annotation keys and values. */
const maxAnnotationBytes = 256 * 1024;

/** Labels that Kubernetes or this package sets. Services and the StatefulSet select pods by them. */
const reservedLabels: readonly string[] = [
  ...Object.keys(getCommonLabels({ name: "", version: "", labels: {} })),
  ...Object.keys(leaderLabel),
  "statefulset.kubernetes.io/pod-name",
  "apps.kubernetes.io/pod-index",
  "controller-revision-hash",
];

const labelRule: Rule<string> = (key) =>
  reservedLabels.includes(key)
    ? "is reserved by this package or Kubernetes for selecting pods. Omit it, or use another key."
    : labelKeyRule(key);

/** Validates user-supplied labels. Pass another `keyRule` to allow reserved keys, as in a node selector. */
export function checkLabels(
  problems: Problems,
  property: string,
  labels: StringMap = {},
  keyRule = labelRule,
): void {
  for (const [key, value] of Object.entries(labels)) {
    problems.check(property, key, keyRule);
    if (keyRule(key) !== undefined) continue;
    void checkInput(problems, `${property}.${key}`, value, labelValueRule);
  }
}

/** Validates annotation keys, and the total size together with `inherited`. Unresolved values aren't counted. */
export function checkAnnotations(
  problems: Problems,
  property: string,
  annotations: StringMap,
  inherited: StringMap = {},
): void {
  const keys = Object.keys(annotations);
  if (keys.length === 0) return;
  for (const key of keys) problems.check(property, key, annotationKeyRule);
  const strings = Object.entries({ ...inherited, ...annotations }).flatMap(([key, value]) =>
    typeof value === "string" ? [key, value] : [key],
  );
  const bytes = strings.reduce((sum, text) => sum + Buffer.byteLength(text), 0);
  if (bytes > maxAnnotationBytes) {
    const violation = `has ${bytes} bytes of keys and values, but Kubernetes allows ${maxAnnotationBytes} per object. Move large values to a ConfigMap.`;
    problems.addWithoutValue(property, violation, "OutOfRange");
  }
}

/** Returns the metadata with further annotations. */
export function annotate(
  metadata: ObjectMeta,
  extra: Readonly<Record<string, pulumi.Input<string>>>,
): ObjectMeta {
  const annotations = pulumi.output(metadata.annotations).apply((base) => ({ ...base, ...extra }));
  return { ...metadata, annotations };
}
