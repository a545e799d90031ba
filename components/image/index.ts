// The front-end's container image, and the specs of the containers, pods and Jobs that run it.
export { frontEndAffinity, resolveScheduling, type Scheduling } from "./scheduling";
export * from "./container";
export {
  checkPackageUrl,
  type Image,
  type ImageBuild,
  type ImageSettings,
  officialPackages,
  PullPolicy,
  resolveImage,
} from "./image";
export {
  createCronJob,
  createJob,
  cronJobName,
  cronJobSpec,
  type JobArgs,
  jobSpec,
  outsideMeshes,
} from "./job";
export { proxyVariables } from "./proxy";
export { publishedImage } from "./published";
export { imageReferenceRule, nameAndTag, versionRule } from "./references";
export { warnAboutUntestedVersion } from "./testedVersions";
