// Adapter for the state layouts of the Kubernetes, random and TLS providers, which are not a public API. Adoption builds and
// writes provider state only through this module.
export { buildGeneratedState, recoverGeneratedValues } from "./generatedSecrets";
export { importResources, mergeResources } from "./importState";
export {
  buildInterruptedState,
  getProviderObjectId,
  buildObjectState,
  toProviderReference,
} from "./kubernetesObjects";
export { toStateSecrets } from "./stateSecrets";
