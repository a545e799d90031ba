import { chownSync, existsSync } from "node:fs";
import type { Context } from "mocha";
import type { OpenNebulaArgs } from "../../../../index";
import { balancerGap } from "../../../support/balancer";
import { FrontEnd } from "../../../support/frontEnd";
import { few, little } from "../../../support/members";
import { outsideGap } from "../../../support/outsideHost";
import type { Remains } from "../../../support/remains";
import { sampleKeys } from "../../../support/sampleKeys";
import { temporaryFolder } from "../../../support/scratch";
import { skipBecause } from "../../../support/skip";
import { testImage } from "../../../support/testImage";
import { Server } from "./server";

/** A front-end whose hosts run real VMs on local disks. */
export interface RealCloud {
  readonly frontEnd: FrontEnd;
  readonly servers: readonly Server[];
}

/** Enables VM backups, with a fixed password so that offline evaluation knows it. */
export const withBackups = {
  backup: { password: "of-these-tests", schedule: "0 0 1 1 *" },
  vmBackup: {},
} as const;

/** Skips the suite, with the reason, where real hosts can't run. */
export async function needRealHosts(context: Context): Promise<void> {
  const gap = outsideGap() ?? balancerGap();
  if (gap !== undefined) skipBecause(context, gap);
  if (!existsSync("/dev/kvm")) skipBecause(context, "libvirt requires /dev/kvm");
  if ((await testImage()).standin) {
    skipBecause(context, "the fake oned can't manage hosts");
  }
}

/** Starts hosts and a front-end that has enrolled them. */
export async function startRealCloud(
  remains: Remains,
  count: number,
  args: Partial<OpenNebulaArgs> = {},
): Promise<RealCloud> {
  const servers: Server[] = [];
  for (let number = 0; number < count; number++) {
    servers.push(await addServer(remains, number, datastores()));
  }
  // Migration addresses the target host by name.
  for (const { host } of servers) {
    for (const other of servers) host.knows(other.host.name, other.host.address);
  }
  const hypervisors = servers.map(({ host }) => host.declared());
  const services = { ...little, ...few };
  const frontEnd = await FrontEnd.deploy((address) => ({
    services,
    hypervisors,
    // Test kernels lack the nftables features that the transparent proxy needs.
    tproxy: { enabled: false },
    onegateEndpoint: `http://${address}:5030`,
    ...args,
  }));
  remains.add(() => frontEnd.remove());
  await frontEnd.enrolled();
  return { frontEnd, servers };
}

/** Boots a host whose datastores are in this local directory. */
export async function addServer(
  remains: Remains,
  number: number,
  directory: string,
): Promise<Server> {
  const host = await remains.outsideHost();
  const uuid = `11111111-0000-4000-8000-${String(number).padStart(12, "0")}`;
  const server = new Server(host, directory, uuid);
  remains.add(() => server.powerOff());
  host.write(".ssh/authorized_keys", `${sampleKeys.pkcs1.publicKey}\n`);
  await server.start();
  return server;
}

/** Creates a directory owned by oneadmin, like an NFS export for OpenNebula. */
export function datastores(): string {
  const directory = temporaryFolder();
  chownSync(directory, 9869, 9869);
  return directory;
}
