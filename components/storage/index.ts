// Volumes for data and images, and the scratch volumes that are recreated at each pod start.
export { bindingTimeoutSeconds } from "./binding";
export { createClaim } from "./claim";
export { describeReattachment, findReleasedVolume, retainVolumes } from "./retention";
export * from "./startedMarker";
export * from "./settings";
export * from "./podVolumes";
