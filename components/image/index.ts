// The front-end's container image: published, supplied by the user, or built from docker/.
export { getPackagedBuildContext, getPackagedBuildDirectory } from "./buildContext";
export * from "./image";
export * from "./imageName";
export * from "./packageLogin";
export * from "./proxy";
export { findPublishedImage } from "./publishedImages";
export { imageReferenceRule, splitNameAndTag } from "./reference";
export { versionRule, warnAboutUntestedVersion } from "./version";
