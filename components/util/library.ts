/** The directory in the image that holds docker/library and docker/caretaker. */
export const libraryDirectory = "/usr/local/lib/opennebula-kubernetes";

/** Returns the path in the image of a file in docker/library or docker/caretaker, such as "roles/oned". */
export function getLibraryPath(file: string): string {
  return `${libraryDirectory}/${file}`;
}
