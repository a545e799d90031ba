// Adapter for the state layouts of the Kubernetes, random and TLS providers, which are not a public API. Adoption builds and
// writes provider state only through this module.
export { generatedState, generatedValues } from "./generatedSecrets";
export { importResources, mergeResources } from "./importState";
export { buildInterruptedState, idOf, objectState, referenceOf } from "./kubernetesObjects";
export { withSealed } from "../secretValues";
