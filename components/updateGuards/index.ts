// Guards that reject unsafe updates. Pulumi runs them in the preview, and again in the update.
export { createAddressGuard } from "./addresses";
export { createMoveDrain } from "./addressMove";
export { Guards, guardTypePrefix, getVolumeRecordName } from "./guards";
export { listUpdateRejections, listUpdateWarnings } from "./inputChanges/checks";
export { listClaimRescueCommands, listOtherClaims } from "./lostVolumes";
export type { GuardedOutputs, InputPath, Resolved } from "./inputChanges/inputPath";
