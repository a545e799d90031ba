// High availability: several front-end replicas with a Raft leader.
export { describeOutage, rankCommandPods, readReplicas, type Replica } from "./availability";
export { describeCriticalDomains, getQuorum } from "./failureDomains";
export { pausedAnnotation } from "./liveStatefulSet";
export {
  checkReplicas,
  type Raft,
  type RaftSettings,
  resolveRaft,
  resolveReplicas,
} from "./settings";
export { createReplicas } from "./replicas";
export { zoneLabel } from "./spread";
export { findStrandedVolume } from "./volumeNodes";
