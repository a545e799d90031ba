import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { packageName } from "../util";
import type { Scope, ScopeSettings } from "./scope";

type ObjectMeta = k8s.types.input.meta.v1.ObjectMeta;

const frontEndComponent = "front-end";

/** Labels that select the pod. A StatefulSet's selector can't change, so nothing that varies belongs here. */
export function selectorLabels({ name }: Pick<Scope, "name">): Record<string, string> {
  return {
    "app.kubernetes.io/name": "opennebula",
    "app.kubernetes.io/instance": name,
    "app.kubernetes.io/component": frontEndComponent,
  };
}

/** Label of the pod that leads. Of several pods, each sets it on itself. */
export const leaderLabel: Readonly<Record<string, string>> = {
  "opennebula-kubernetes/leader": "true",
};

/** A front-end of one pod or several. */
export interface Replicated {
  readonly name: string;
  readonly replicas: number;
}

/** Labels that select the pod that serves clients: the leader, or the only one. */
export function clientSelector({ name, replicas }: Replicated): Record<string, string> {
  // Only the first pod, also while the StatefulSet goes from several replicas to one.
  const first = { "statefulset.kubernetes.io/pod-name": podName(name) };
  return { ...selectorLabels({ name }), ...(replicas > 1 ? leaderLabel : first) };
}

/** Labels of every object. */
export function commonLabels(
  { name, version, labels }: Pick<Scope, "name" | "version" | "labels">,
  component: string = frontEndComponent,
): Record<string, pulumi.Input<string>> {
  return {
    ...labels,
    "app.kubernetes.io/version": version,
    "app.kubernetes.io/part-of": "opennebula",
    "app.kubernetes.io/managed-by": packageName,
    ...selectorLabels({ name }),
    "app.kubernetes.io/component": component,
  };
}

/** Metadata of an object with a name of its own. */
export function objectMetadata(name: string, scope: ScopeSettings): ObjectMeta {
  return { ...autonamedMetadata(scope), name };
}

/** Metadata of an object that Pulumi names: new content makes a new object, and the pods restart with it. */
export function autonamedMetadata(
  scope: ScopeSettings,
  component: string = frontEndComponent,
): ObjectMeta {
  return {
    namespace: scope.namespace,
    labels: commonLabels(scope, component),
    annotations: objectAnnotations(scope),
  };
}

/**
 * Annotations of every object. After `kubectl edit`, a preview that refreshes the state would end with a conflict, and not
 * say that the object gets its declared fields back.
 */
export function objectAnnotations({
  annotations,
}: Pick<Scope, "annotations">): Record<string, pulumi.Input<string>> {
  return { ...annotations, "pulumi.com/patchForce": "true" };
}

/** The user's annotations, if there are any: an empty map would only show in manifests and previews. */
export function annotationsOf({
  annotations,
}: Pick<Scope, "annotations">): Pick<ObjectMeta, "annotations"> {
  return Object.keys(annotations).length === 0 ? {} : { annotations };
}

/** Name of the Service that gives the pod its DNS name. */
export function headlessName(name: string): string {
  return `${name}-headless`;
}

/** Name of a pod, as its StatefulSet gives it; without an ordinal, the first pod's. */
export function podName(name: string, ordinal = 0): string {
  return `${name}-${ordinal}`;
}

/** Name of the data volume of a pod, as its StatefulSet's claim templates write it. */
export const dataVolume = "data";

/** Name of the claim of a pod's data volume, as a StatefulSet's claim templates write it. */
export function claimName(name: string, ordinal = 0): string {
  return `${dataVolume}-${podName(name, ordinal)}`;
}

/** Parts of a DNS name in the cluster. */
export interface ClusterName {
  readonly name: string;
  readonly namespace: pulumi.Input<string>;
  readonly clusterDomain: string;
}

/** DNS name of the pod in the cluster. */
export function podDnsName({ name, ...place }: ClusterName): pulumi.Output<string> {
  return serviceDnsName({ ...place, name: `${podName(name)}.${headlessName(name)}` });
}

/** DNS name of the external Service in the cluster. */
export function serviceDnsName(service: ClusterName): pulumi.Output<string> {
  return pulumi.interpolate`${service.name}.${service.namespace}.svc.${service.clusterDomain}`;
}

/** The list, unless it is empty: an empty one would only show in manifests and previews. */
export function nonEmpty<T>(items: T[]): T[] | undefined {
  return items.length > 0 ? items : undefined;
}
