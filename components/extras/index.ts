// The input `pod`: additional volumes, variables, sidecars and annotations.
export type * from "./args";
export { createDatastoreCheck, guardDatastoreRemoval, guardVolumeSources } from "./guards";
export { buildDatastoreAccess, buildExtrasPart, buildPreflightExtras } from "./part";
export { checkExtras, resolveExtras } from "./settings";
export { checkVaultAnnotations } from "./vault";
