// Shared building blocks for Kubernetes objects: names, labels, the namespace, and access to the live cluster.
export { createServiceAccount, createResultServiceAccount } from "./serviceAccount";
export { isBarePodRejection, createBarePodOrJob, noBarePodsVariable } from "./liveState/barePods";
export * from "./liveState/clusterClient";
export {
  resolveClaimTemplates,
  lacksClaimTemplatesVariable,
} from "./liveState/volumeClaimTemplates";
export { namesAccountVariable, getDefaultAccountFields } from "./liveState/defaultServiceAccount";
export { describeAdoption } from "./alreadyExistsHint";
export { type Connection, connectToCluster } from "./liveState/providerConnection";
export { getPodSecurityLevel, hasOwnerLabels } from "./namespaceOwnership";
export * from "./certManagerIssuer";
export { checkAnnotations, checkLabels } from "./metadataValidation";
export * from "./metadata";
export { createScope, labelNamespace, createNamespaceRule } from "./namespace";
export { scheduleRule, getMaxIntervalSeconds, spreadSchedule } from "./cronSchedule";
export * from "./scope";
export { findUnboundClaims, unusedClaimsVariable } from "./liveState/unboundClaims";
export * from "./volumes";
