import { join } from "node:path";
import { buildImage } from "./docker";
import { testRegistry } from "./needs";
import { projectFolder } from "./projectFiles";
import { namedRepository, packageArguments } from "./repository";
import { pushed } from "./testImage";

const built = new Map<string, Promise<string>>();

/** Builds the image in a subdirectory of tests/, once per process. */
function buildOnce(
  directory: string,
  tag: string,
  args: Record<string, string> = {},
): Promise<string> {
  const context = join(projectFolder, "tests", directory);
  const image = built.get(directory) ?? buildImage({ context, tag, args });
  built.set(directory, image);
  return image;
}

/** Builds the hypervisor image. It includes OpenNebula's node package if real packages are configured. */
export function outsideImage(): Promise<string> {
  const packages = namedRepository();
  const tag = `opennebula-test-outside-host:${packages === undefined ? "bare" : "node-kvm"}`;
  return buildOnce("outside-host", tag, packages && packageArguments(packages));
}

/** Builds a database image from Debian's MariaDB that mimics the official image's interface. */
export function databaseImage(): Promise<string> {
  const registry = testRegistry();
  const prefix = registry === undefined ? "" : `${registry}/`;
  return buildOnce("database-server", `${prefix}opennebula-test-database-server:mariadb`);
}

/** Builds and pushes the database image, and returns a reference that the cluster can pull. */
export async function databaseImageInCluster(): Promise<string> {
  return pushed(await databaseImage());
}
