// Adapter for the state layouts of the Kubernetes, random and TLS providers, which are not a public API. Adoption builds and
// writes provider state only through this module.
export { buildGeneratedState, recoverGeneratedValues } from "./recoverGeneratedSecrets";
export { importResources, mergeResources } from "./mergeResourcesIntoState";
export {
  buildInterruptedState,
  getProviderObjectId,
  buildObjectState,
  toProviderReference,
} from "./kubernetesObjectToState";
export { toStateSecrets } from "./wrapSecretsForImport";
