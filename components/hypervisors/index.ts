// Hypervisors outside the Kubernetes cluster: their enrollment, patching and fencing.
export { enrolHypervisors } from "./enrolment";
export * from "./enrolmentSettings";
export { enrolCommand, hostScript, packagesScript, prepareCommand } from "./hostScript";
export { type HypervisorState, statesOf } from "./hypervisorStates";
export * from "./hypervisors";
export type { PowerControl } from "./fencing/deviceSettings";
export { powerServers } from "./fencing/deviceEndpoints";
export { powerRoles, type Recovery, recoveryWarnings, resolveRecovery } from "./fencing/settings";
export { createRecovery } from "./fencing/recoveryPod";
