import { join } from "node:path";
import { getTestRegistry } from "../mocha/prerequisites";
import { requireInitialized } from "../mocha/requireInitialized";
import { projectRoot } from "../projectFiles";
import { buildImage } from "./docker";
import { getConfiguredRepository, getPackageBuildArgs } from "./packageRepository";
import { pushTestImage } from "./testImage";

const built = new Map<string, Promise<string>>();

/** Builds the image in a subdirectory of tests/, once per process. */
function buildOnce(
  directory: string,
  tag: string,
  args: Record<string, string> = {},
): Promise<string> {
  const context = join(projectRoot, "tests", directory);
  const image = built.get(tag) ?? buildImage({ context, tag, args });
  built.set(tag, image);
  return image;
}

/**
 * Builds the hypervisor image, from the Debian image in OPENNEBULA_TEST_HOST_IMAGE if that is set. It includes
 * OpenNebula's node package if real packages are configured.
 */
export function buildHypervisorImage(): Promise<string> {
  const packages = getConfiguredRepository();
  const base = process.env["OPENNEBULA_TEST_HOST_IMAGE"];
  const variant = packages === undefined ? "bare" : "node-kvm";
  const suffix = base ? `-${base.replaceAll(/\W/g, "-")}` : "";
  return buildOnce("outside-host", `opennebula-test-outside-host:${variant}${suffix}`, {
    ...(packages && getPackageBuildArgs(packages)),
    ...(base ? { BASE_IMAGE: base } : {}),
  });
}

/** Builds a database image from Debian's MariaDB that mimics the official image's interface. */
export function buildDatabaseImage(): Promise<string> {
  const registry = getTestRegistry();
  const prefix = registry === undefined ? "" : `${registry}/`;
  return buildOnce("database-server", `${prefix}opennebula-test-database-server:mariadb`);
}

/** Builds and pushes the database image, and returns a reference that the cluster can pull. */
export async function pushDatabaseImage(): Promise<string> {
  return pushTestImage(await buildDatabaseImage());
}

/** Builds an Active Directory domain controller from Debian's Samba. */
export function buildDomainControllerImage(): Promise<string> {
  return buildOnce("domain-controller", "opennebula-test-domain-controller");
}

/** Builds the kernel and initramfs of a Linux guest with QEMU's guest agent. */
export function buildAgentGuestImage(): Promise<string> {
  return buildOnce("agent-guest", "opennebula-test-agent-guest");
}

/** Builds a front-end from OpenNebula's own packages, which must be configured. `version` defaults to the repository's. */
export function buildSourceImage(version?: string): Promise<string> {
  const repository = requireInitialized(getConfiguredRepository());
  const packages = { ...repository, version: version ?? repository.version };
  const tag = `${requireInitialized(getTestRegistry())}/opennebula-test-migration-source:${packages.version}`;
  return buildOnce("migration-source", tag, getPackageBuildArgs(packages));
}
