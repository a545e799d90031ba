import { createHash } from "node:crypto";
import type { BuildContext } from "./buildContext";

/** OpenNebula's official package repository and signing key. */
export const officialPackages = {
  packageRepository: "https://downloads.opennebula.io/repo",
  packageKey: "https://downloads.opennebula.io/repo/repo2.key",
};

/** The defaults of the build settings that determine an image's content. */
export const buildDefaults = {
  baseImage: "debian:12-slim",
  ...officialPackages,
  platform: "linux/amd64",
};

/** Returns the image's name without a registry, tagged with a hash of all build inputs, and the build arguments. */
export function nameImage(
  version: string,
  build: typeof buildDefaults & { readonly waivedPatches?: readonly string[] },
  context: BuildContext,
  roles: readonly string[] = [],
) {
  const waived = build.waivedPatches?.join(" ") ?? "";
  const buildArgs = {
    BASE_IMAGE: build.baseImage,
    OPENNEBULA_VERSION: version,
    OPENNEBULA_REPOSITORY: build.packageRepository,
    OPENNEBULA_KEY: build.packageKey,
    ...(roles.length > 0 && { OPENNEBULA_ROLES: roles.join(" ") }),
    ...(waived !== "" && { OPENNEBULA_WAIVED_PATCHES: waived }),
  };
  const hash = createHash("sha256")
    .update(context.digest)
    .update(JSON.stringify([buildArgs, build.platform]));
  const name = `opennebula:${version}-${hash.digest("hex").slice(0, 12)}`;
  return { name, buildArgs };
}
