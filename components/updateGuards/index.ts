// Guards that reject unsafe updates. Pulumi runs them in the preview, and again in the update.
export { Guards, guardTypePrefix, getVolumeRecordName } from "./registerDataLossGuards";
export { listUpdateRejections } from "./runInputChangeChecks";
export { listClaimRescueCommands, listOtherClaims } from "./rejectLostVolumes";
