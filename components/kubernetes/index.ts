// Shared building blocks for Kubernetes objects: names, labels, the namespace, and access to the live cluster.
export { createServiceAccount, createResultServiceAccount } from "./serviceAccount";
export { isBarePodRejection, createBarePodOrJob, noBarePodsVariable } from "./barePods";
export * from "./cluster";
export { resolveClaimTemplates, lacksClaimTemplatesVariable } from "./claimTemplates";
export { namesAccountVariable, getDefaultAccountFields } from "./namedAccount";
export { describeAdoption } from "./alreadyExistsHint";
export { type Connection, connectToCluster } from "./providerConnection";
export { getPodSecurityLevel, hasOwnerLabels } from "./foundNamespace";
export * from "./issuer";
export { checkAnnotations, checkLabels } from "./labels";
export * from "./metadata";
export { createScope, labelNamespace, createNamespaceRule } from "./namespace";
export { scheduleRule, getMaxIntervalSeconds, spreadSchedule } from "./schedule";
export * from "./scope";
export { findUnboundClaims, unusedClaimsVariable } from "./unusedClaims";
export * from "./volumes";
