// Checks of an update. Pulumi runs them at preview already.
export { Guards, guardTypePrefix, volumeRecordName } from "./guards";
export { refusalsOf } from "./updateChecks";
