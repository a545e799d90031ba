// Volumes for data and images, and the scratch volumes that are recreated at each pod start.
export { bindingTimeoutSeconds, requireVolume } from "./binding";
export { retainVolumes } from "./retention";
export { createClaim } from "./claim";
export * from "./reattachment";
export * from "./startedMarker";
export * from "./settings";
export * from "./podVolumes";
