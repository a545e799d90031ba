// The component and the image are one version, which the digest of docker/ identifies. The package's version number
// can't, because it stays the same between the commits of a clone.
import { getPackagedBuildContext, getPackagedBuildDirectory } from "../image";
import { shell } from "../util";
import { formatViolation } from "../validation";

/** The file in which the Dockerfile records the digest. */
const digestFile = "/usr/share/opennebula-kubernetes/version";

/** What the preflight container prints for another image. The message has a local path, which can't be in a pod's spec. */
export const otherVersionToken = "ImageVersionMismatch";

/** Builds a shell condition that is true only in an image of this version. */
export function buildVersionCondition(): string {
  return `grep -qsx ${getPackagedBuildContext().digest} ${digestFile}`;
}

/** Returns the annotation that changes the StatefulSet with each version, so that its guard runs even if `image` is the same. */
export function getVersionAnnotation(): Record<string, string> {
  return { "opennebula-kubernetes/image-version": getPackagedBuildContext().digest };
}

/** Returns the message for an image of another version, with the command that rebuilds it. */
export function describeOtherVersion(
  image: string,
  version: string,
  roles: readonly string[],
): string {
  const rolesOption =
    roles.length === 0 ? [] : ["--build-arg", `OPENNEBULA_ROLES=${roles.join(" ")}`];
  const command = shell`docker build --platform linux/amd64 --build-arg OPENNEBULA_VERSION=${version} ${[...rolesOption, "-t", "NAME", getPackagedBuildDirectory()]}`;
  const violation = `wasn't built from this version of opennebula-kubernetes, and may lack its security fixes. Use \`image.build\`, or run \`${command}\`, push the image, and set its digest here.`;
  return formatViolation("image.reference", image, violation);
}
