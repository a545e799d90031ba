// Hypervisors outside the Kubernetes cluster: their enrollment, patching and fencing.
export { enrollHypervisors } from "./enrollment";
export * from "./enrollmentSettings";
export * from "./hostSetupScript";
export { type HypervisorState, parseHypervisorStates } from "./parseEnrollmentResult";
export * from "./settings";
export type { PowerControl } from "./fencing/deviceSettings";
export { listFencingServers } from "./fencing/listBmcAndPduServers";
export {
  listFencingRoles,
  type Recovery,
  getRecoveryWarnings,
  resolveRecovery,
} from "./fencing/settings";
export { createRecovery } from "./fencing/vmFailoverDeployment";
