/** The newest OpenNebula release series that this package is tested with. */
export const newestTestedVersion = "7.4";

/** True if a version belongs to a later release series than the newest tested one. */
export function isNewerThanTested(version: string): boolean {
  return comparedVersions(version.split(".", 2).join("."), newestTestedVersion) > 0;
}

/** Negative, zero or positive, as one version is older than, the same as or newer than another; what is left out is 0. */
export function comparedVersions(one: string, other: string): number {
  const [a, b] = [one, other].map((text) => text.split(".").map(Number));
  const places = [0, 1, 2].map((place) => (a?.[place] ?? 0) - (b?.[place] ?? 0));
  return places.find((difference) => difference !== 0) ?? 0;
}

/** True if a version is `least` or newer. */
export function isAtLeast(version: string, least: string): boolean {
  return comparedVersions(version, least) >= 0;
}
