import { chownSync } from "node:fs";
import type { Context } from "mocha";
import type { OpenNebulaArgs } from "../../../../index";
import { getLoadBalancerSkipReason } from "../../../support/cluster/loadBalancer";
import { coreServices, lowCpuServices } from "../../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import { getTestbedSkipReason } from "../../../support/hosts/testbed";
import { getConfiguredRepository } from "../../../support/image/packageRepository";
import { getTestImage } from "../../../support/image/testImage";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { skipBecause } from "../../../support/mocha/skip";
import { sampleKeys } from "../../../support/util/sampleKeys";
import { createTempDir } from "../../../support/util/tempDir";
import { KvmHost } from "./kvmHost";

/** A front-end whose hosts run real VMs on local disks. */
export interface RealCloud {
  readonly frontEnd: TestFrontEnd;
  readonly servers: readonly KvmHost[];
}

/** Enables VM backups, with a fixed password so that offline evaluation knows it. */
export const withBackups = {
  backup: { password: "of-these-tests", schedule: "0 0 1 1 *" },
  vmBackup: {},
} as const;

/** Skips the suite, with the reason, where real hosts can't run. */
export async function requireRealHosts(context: Context): Promise<void> {
  const gap = getTestbedSkipReason() ?? getLoadBalancerSkipReason();
  if (gap !== undefined) skipBecause(context, gap);
  // A configured repository has real packages, which saves building the image.
  if (getConfiguredRepository() === undefined && (await getTestImage()).isStub) {
    skipBecause(context, "the fake oned can't manage hosts");
  }
}

/** Starts hosts and a front-end that has enrolled them. */
export async function startRealCloud(
  remains: Cleanup,
  count: number,
  args: Partial<OpenNebulaArgs> = {},
): Promise<RealCloud> {
  const servers: KvmHost[] = [];
  for (let number = 0; number < count; number++) {
    servers.push(await addServer(remains, number, createDatastoreDirectory()));
  }
  // Migration addresses the target host by name.
  for (const { host } of servers) {
    for (const other of servers) host.addHostsEntry(other.host.name, other.host.address);
  }
  const hypervisors = servers.map((server) => server.toHypervisorArgs());
  const services = { ...lowCpuServices, ...coreServices };
  const frontEnd = await TestFrontEnd.deploy((address) => ({
    services,
    hypervisors,
    // Test kernels lack the nftables features that the transparent proxy needs.
    tproxy: { enabled: false },
    onegateEndpoint: `http://${address}:5030`,
    ...args,
  }));
  remains.add(() => frontEnd.remove());
  await frontEnd.waitForEnrollment();
  return { frontEnd, servers };
}

/** Boots a host whose datastores are in this local directory. */
export async function addServer(
  remains: Cleanup,
  number: number,
  directory: string,
): Promise<KvmHost> {
  const host = await remains.addExternalHost();
  const uuid = `11111111-0000-4000-8000-${String(number).padStart(12, "0")}`;
  const server = new KvmHost(host, directory, uuid);
  remains.add(() => server.powerOff());
  host.write(".ssh/authorized_keys", `${sampleKeys.pkcs1.publicKey}\n`);
  await server.start();
  return server;
}

// The host can't reach Debian's mirror, so an empty package provides the tools that host preparation installs from there.
const replaceMirror = `set -e
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/*prox*
mkdir -p /tmp/tools/DEBIAN
printf '%s\\n' 'Package: tools' 'Version: 1' 'Architecture: all' 'Maintainer: test' 'Description: stub' \\
  'Provides: ethtool, ipset, iptables, python3-libnbd, python3-numpy, python3-yaml, ruby-sqlite3, xfsprogs' >/tmp/tools/DEBIAN/control
dpkg-deb --build /tmp/tools && dpkg --install /tmp/tools.deb`;

/** Lets root log in with the sample key, and install OpenNebula's package. */
export async function allowEnrolment({ host }: KvmHost): Promise<void> {
  await host.runAsRoot(`${replaceMirror}
    mkdir -p /root/.ssh && echo '${sampleKeys.pkcs1.publicKey}' >/root/.ssh/authorized_keys`);
}

/** Boots a host without OpenNebula's package or oneadmin's key. */
export async function addUnpreparedServer(remains: Cleanup, number = 0): Promise<KvmHost> {
  const server = await addServer(remains, number, createDatastoreDirectory());
  await server.host.runAsRoot(
    "rm ~oneadmin/.ssh/authorized_keys && dpkg --remove opennebula-node-kvm",
  );
  await allowEnrolment(server);
  return server;
}

/** Creates a directory owned by oneadmin, like an NFS export for OpenNebula. */
export function createDatastoreDirectory(): string {
  const directory = createTempDir();
  chownSync(directory, 9869, 9869);
  return directory;
}
