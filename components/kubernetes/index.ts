// Shared building blocks for Kubernetes objects: names, labels, the namespace, and access to the live cluster.
export { createAccount, createResultAccount } from "./serviceAccount";
export { asksForController, createBarePodOrJob, noBarePods } from "./barePods";
export * from "./cluster";
export { claimTemplates, lacksTemplates } from "./claimTemplates";
export { namesAccount, noAccount } from "./namedAccount";
export { describeAdoption } from "./alreadyExistsHint";
export { type Connection, connectToCluster } from "./providerConnection";
export { enforcedLevel, hasOwnLabels } from "./foundNamespace";
export * from "./issuer";
export { checkAnnotations, checkLabels } from "./labels";
export * from "./metadata";
export { createScope, labelNamespace, namespaceRule } from "./namespace";
export { scheduleRule, secondsBetween, spread } from "./schedule";
export * from "./scope";
export { findUnboundClaims, unusedClaims } from "./unusedClaims";
export * from "./volumes";
