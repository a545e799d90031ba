// The front-end's container image, and the specs of the containers, pods and Jobs that run it.
export { buildFrontEndAffinity, resolveScheduling, type Scheduling } from "./podSchedulingSettings";
export * from "./baseContainerAndPodSpec";
export {
  type Image,
  type ImageBuild,
  officialPackages,
  PullPolicy,
  resolveImage,
} from "./resolveAndBuildImage";
export * from "./jobSpecs";
export {
  checkPackageUrl,
  createMigratorsLogin,
  enterpriseRepository,
  isLoginFor,
  type PackageLogin,
  packageLoginMount,
  type PackageLoginSettings,
  removeTrailingSlashes,
  resolvePackageLogin,
} from "./packageLogin";
export { buildProxyVariables } from "./proxyEnvironment";
export { findPublishedImage } from "./publishedImages";
export { imageReferenceRule, splitNameAndTag, versionRule } from "./referenceValidation";
export { warnAboutUntestedVersion } from "./warnAboutUntestedVersion";
