// Hypervisors outside the Kubernetes cluster: their enrollment, patching and fencing.
export { enrollHypervisors } from "./enrolment";
export * from "./enrolmentSettings";
export {
  buildEnrollCommand,
  buildHostSetupScript,
  buildPackageInstallScript,
  buildPrepareCommand,
} from "./hostScript";
export { type HypervisorState, parseHypervisorStates } from "./hypervisorStates";
export * from "./hypervisors";
export type { PowerControl } from "./fencing/deviceSettings";
export { listFencingServers } from "./fencing/deviceEndpoints";
export {
  listFencingRoles,
  type Recovery,
  getRecoveryWarnings,
  resolveRecovery,
} from "./fencing/settings";
export { createRecovery } from "./fencing/recoveryPod";
