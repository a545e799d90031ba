// Guards that reject unsafe updates. Pulumi runs them in the preview, and again in the update.
export { Guards, guardTypePrefix, volumeRecordName } from "./guards";
export { refusalsOf } from "./updateChecks";
