// The Kubernetes objects that the component and the CLI read from a cluster or a manifest.
import type { input } from "@pulumi/kubernetes/types";
import type { Plain } from "./plain";

export type { Plain };

/** The fields that objects of all kinds have. */
export type KubeObject = Plain<{
  apiVersion: string;
  kind: string;
  metadata: input.meta.v1.ObjectMeta;
}>;

export type ConfigMap = Plain<input.core.v1.ConfigMap>;
export type Event = Plain<input.core.v1.Event>;
export type LimitRange = Plain<input.core.v1.LimitRange>;
export type Namespace = Plain<input.core.v1.Namespace>;
export type Node = Plain<input.core.v1.Node>;
export type PersistentVolume = Plain<input.core.v1.PersistentVolume>;
export type PersistentVolumeClaim = Plain<input.core.v1.PersistentVolumeClaim>;
export type Pod = Plain<input.core.v1.Pod>;
export type ResourceQuota = Plain<input.core.v1.ResourceQuota>;
export type Secret = Plain<input.core.v1.Secret>;
export type Service = Plain<input.core.v1.Service>;
export type ServiceAccount = Plain<input.core.v1.ServiceAccount>;
export type DaemonSet = Plain<input.apps.v1.DaemonSet>;
export type Deployment = Plain<input.apps.v1.Deployment>;
export type StatefulSet = Plain<input.apps.v1.StatefulSet>;
export type CronJob = Plain<input.batch.v1.CronJob>;
export type Job = Plain<input.batch.v1.Job>;
export type Lease = Plain<input.coordination.v1.Lease>;
export type EndpointSlice = Plain<input.discovery.v1.EndpointSlice>;
export type Ingress = Plain<input.networking.v1.Ingress>;
export type IngressClass = Plain<input.networking.v1.IngressClass>;
export type NetworkPolicy = Plain<input.networking.v1.NetworkPolicy>;
export type ClusterRole = Plain<input.rbac.v1.ClusterRole>;
export type Role = Plain<input.rbac.v1.Role>;
export type RoleBinding = Plain<input.rbac.v1.RoleBinding>;
export type StorageClass = Plain<input.storage.v1.StorageClass>;

// Custom resources have no published types, so these declare the fields that this package reads.
type CustomResource<Spec> = KubeObject & Plain<{ spec: Spec; status: { conditions: Condition[] } }>;
export type Certificate = CustomResource<{
  secretName: string;
  dnsNames: string[];
  issuerRef: { name: string; kind: string; group: string };
}>;
export type Issuer = CustomResource<{ acme: unknown }>;
export type Gateway = CustomResource<{ listeners: { name: string }[] }>;
export type HttpRoute = CustomResource<{ parentRefs: GatewayReference[] }>;
export type GatewayReference = Plain<{ name: string; namespace: string; sectionName: string }>;

export type Container = Plain<input.core.v1.Container>;
export type ContainerStatus = Plain<input.core.v1.ContainerStatus>;
export type EnvVar = Plain<input.core.v1.EnvVar>;
export type NodeSelector = Plain<input.core.v1.NodeSelector>;
export type NodeSelectorTerm = Plain<input.core.v1.NodeSelectorTerm>;
export type PodAffinityTerm = Plain<input.core.v1.PodAffinityTerm>;
export type PodSpec = Plain<input.core.v1.PodSpec>;
export type PodTemplateSpec = Plain<input.core.v1.PodTemplateSpec>;
export type Volume = Plain<input.core.v1.Volume>;
export type VolumeMount = Plain<input.core.v1.VolumeMount>;
export type Condition = Plain<input.meta.v1.Condition>;
export type LabelSelector = Plain<input.meta.v1.LabelSelector>;
export type LabelSelectorRequirement = Plain<input.meta.v1.LabelSelectorRequirement>;
export type ObjectMeta = Plain<input.meta.v1.ObjectMeta>;
export type OwnerReference = Plain<input.meta.v1.OwnerReference>;
export type NetworkPolicyPort = Plain<input.networking.v1.NetworkPolicyPort>;

/** The type of each kind that this package reads. */
export interface Kinds {
  Certificate: Certificate;
  ClusterRole: ClusterRole;
  ConfigMap: ConfigMap;
  CronJob: CronJob;
  DaemonSet: DaemonSet;
  Deployment: Deployment;
  EndpointSlice: EndpointSlice;
  Event: Event;
  Gateway: Gateway;
  HTTPRoute: HttpRoute;
  Ingress: Ingress;
  IngressClass: IngressClass;
  Job: Job;
  Lease: Lease;
  LimitRange: LimitRange;
  Namespace: Namespace;
  NetworkPolicy: NetworkPolicy;
  Node: Node;
  PersistentVolume: PersistentVolume;
  PersistentVolumeClaim: PersistentVolumeClaim;
  Pod: Pod;
  ResourceQuota: ResourceQuota;
  Role: Role;
  RoleBinding: RoleBinding;
  Secret: Secret;
  Service: Service;
  ServiceAccount: ServiceAccount;
  StatefulSet: StatefulSet;
  StorageClass: StorageClass;
}
