// Shared building blocks for Kubernetes objects: names, labels, the namespace, and access to the live cluster.
export { buildStopTimeouts, skipAwait, waitFor, waitForExistence } from "./awaiting";
export * from "./serviceAccount";
export * from "./events";
export * from "./barePods";
export * from "./cluster";
export * from "./claims";
export { createFilesConfigMap } from "./configMap";
export { describeAdoption } from "./adoption";
export { type Connection, connectToCluster } from "./connection";
export {
  createScope,
  getPodSecurityLevel,
  hasOwnerLabels,
  labelNamespace,
  resolveScopeArgs,
} from "./namespace";
export * from "./issuer";
export { findLeaderPod } from "./leader";
export * from "./metadata";
export { scheduleRule, getMaxIntervalSeconds, isEverDue, spreadSchedule } from "./schedule";
export * from "./scope";
export * from "./volumes";
