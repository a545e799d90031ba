// High availability: several front-end replicas with a Raft leader.
export {
  describeOutage,
  rankCommandPods,
  readReplicas,
  type Replica,
} from "./diagnoseReplicaAvailability";
export { describeCriticalDomains, getQuorum } from "./quorumCriticalFailureDomains";
export { pausedAnnotation } from "./controlStatefulSetRollout";
export {
  checkReplicas,
  type Raft,
  type RaftSettings,
  resolveRaft,
  resolveReplicas,
} from "./settings";
export { createReplicas } from "./createRaftResources";
export { zoneLabel } from "./spreadAcrossNodesAndZones";
export { findStrandedVolume } from "./findStrandedVolume";
