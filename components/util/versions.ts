/** The OpenNebula release series that this package supports, newest first. CONTRIBUTING.md says how to add one. */
export const supportedVersions = ["7.6", "7.4", "7.2", "7.0"] as const;
export const [newestTestedVersion] = supportedVersions;
/** The newest series that has left its beta. */
export const recommendedVersion = "7.4";

/** Returns true if a version belongs to a later release series than the newest tested one. */
export function isNewerThanTested(version: string): boolean {
  return compareVersions(version.split(".", 2).join("."), newestTestedVersion) > 0;
}

/** Compares two versions like a sort comparator. Missing components count as 0. */
export function compareVersions(left: string, right: string): number {
  const [a, b] = [left, right].map((text) => text.split(".").map(Number));
  const differences = [0, 1, 2].map((index) => (a?.[index] ?? 0) - (b?.[index] ?? 0));
  return differences.find((difference) => difference !== 0) ?? 0;
}

export function isAtLeast(version: string, minimum: string): boolean {
  return compareVersions(version, minimum) >= 0;
}
