// The interface between this package and the container image: where the image has its scripts, and what the images of
// earlier releases can do. See "Images of earlier releases" in contributing/stored-formats.md.

/** The directory in the image that holds docker/library and docker/caretaker. */
export const libraryDirectory = "/usr/local/lib/opennebula-kubernetes";

/** Returns the path in the image of a file in docker/library or docker/caretaker, such as "roles/oned". */
export function getLibraryPath(file: string): string {
  return `${libraryDirectory}/${file}`;
}

/** The file with the version of an image's interface. Images without it have version 1. */
export const imageApiVersionFile = getLibraryPath("interface");

/** The first interface version that has each capability. */
const capabilityVersions = {
  /** Each daemon sees only its own files, and Sunstone is guarded. */
  confinement: 6,
  /** A running pod applies a changed `monitorAddress` and `tproxy`. */
  addressReload: 10,
} as const;

/** Returns true if an image with this interface version has the capability. */
export function hasCapability(
  version: number,
  capability: keyof typeof capabilityVersions,
): boolean {
  return version >= capabilityVersions[capability];
}

/** The first interface version that supports each input. An earlier image would ignore the input. */
export const inputVersions = {
  "backup.copy": 2,
  configFiles: 7,
  "database.caCertificate": 5,
  drainTimeoutSeconds: 8,
  "hypervisors.sshPort": 2,
  "keyRotation.fireedgeKeyGeneration": 6,
  packageLogin: 4,
  "pod.volumes": 7,
  recovery: 2,
  "recovery.lease": 3,
  "restore.asOf": 2,
  terminatedVmRetentionDays: 11,
  "vmBackup.copy": 2,
  "vmBackup.terminatedVmRetentionDays": 11,
  "vmBackup.timeoutSeconds": 2,
} as const;
