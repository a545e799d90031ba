// Folder of this package, and its names.

import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

export { CodedError, type ErrorCode, GuardError, hasErrorCode } from "./errors";
export { isOutput } from "./isOutput";
export { loadLate } from "./lazyRequire";
export { shell } from "./shellQuote";
export { keepStacksReadable } from "./stackTraceWorkaround";
export { comparedVersions, isAtLeast, isNewerThanTested, newestTestedVersion } from "./versions";

/** Name of this package, as in its package.json. */
export const packageName = "opennebula-kubernetes";

/** Type of the component; it is part of URNs, so another one needs an alias. */
export const componentType = `${packageName}:index:OpenNebula`;

/** Folder of this package: sources and their compiled twins lie at different depths in it. */
export function packageRoot(from: string = __dirname): string {
  const manifest = join(from, "package.json");
  if (existsSync(manifest)) {
    const { name } = JSON.parse(readFileSync(manifest, "utf8")) as { readonly name?: string };
    if (name === packageName) return from;
  }
  const parent = dirname(from);
  if (parent === from) {
    throw new Error(`The folder of ${packageName} was not found above ${__dirname}.`);
  }
  return packageRoot(parent);
}
export { comparable, nearestName } from "./nearestName";
export { unreadSettings } from "./unknownConfigKeys";

/** A table in JSON below docker/ that the image's scripts read too. */
export function imageTable(file: string): unknown {
  return JSON.parse(readFileSync(join(packageRoot(), "docker", file), "utf8"));
}
