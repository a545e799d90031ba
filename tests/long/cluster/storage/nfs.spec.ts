import { expect } from "chai";
import { installNfsClient } from "../../../support/hosts/nfsClient";
import { Cleanup } from "../../../support/mocha/cleanup";
import { eventually } from "../../../support/util/eventually";
import { readManualCommands } from "../../../support/util/manualCommands";
import type { KvmHost } from "../faults/kvmHost";
import { requireRealHosts } from "../faults/realCloud";
import { askAgent, startAgentGuest } from "./agentGuest";
import { StorageCloud } from "./storageCloud";
import { expectConfinedTransfers } from "./transfers";

const manual = {
  createNfsDatastores: readManualCommands("hosts/shared-storage.md", "NFS"),
  freeze: readManualCommands(
    "backup/virtual-machines.md",
    "Incremental and application-consistent backups",
  ),
  disableLocalDatastore: readManualCommands(
    "hosts/shared-storage.md",
    "Place VMs on the new datastore",
  ),
};

describe("Shared storage with OpenNebula's NFS automount", function () {
  this.timeout(3_600_000);
  const cleanup = new Cleanup();
  let cloud: StorageCloud;
  let first: KvmHost;
  let second: KvmHost;

  before(async function () {
    await requireRealHosts(this);
    cloud = await StorageCloud.start(cleanup);
    [first, second] = cloud.servers;
    await cloud.runManualCommands(manual.disableLocalDatastore);
    for (const { host } of cloud.servers) {
      installNfsClient(host);
    }
    await cloud.runManualCommands(manual.createNfsDatastores);
    for (const server of cloud.servers) {
      const isMounted = async () => (await server.listNfsMounts()).length === 2;
      await eventually(`${server.host.name} has mounted both datastores`, isMounted, 300, 3000);
      expect(await server.listNfsMounts()).to.include("nfs.example.net:/export/disks");
    }
    await cloud.importGuest("nfs-images");
  });

  after(() => cleanup.run());
  afterEach(() => cloud.reset());

  it("fails a VM over to a host that has never deployed one", async () => {
    const id = await cloud.startVm("nfs", first);
    const hasBooted = (boots: number) => async (): Promise<boolean> =>
      (await cloud.vms.readRecord(id)).starts === boots;
    await eventually("the VM writes", hasBooted(1), 300, 3000);
    expect(await cloud.check()).to.deep.equal([]);

    await first.powerOff();
    await cloud.waitUntilRunning(id, second);
    await eventually("the VM has booted from its previous disk", hasBooted(2), 300, 3000);
    await cloud.waitUntilOffline(first);
  });

  it("moves and saves disks without a login that reaches further", () =>
    expectConfinedTransfers(cloud, "nfs"));

  it("reads a single file from the backup of a volatile ext4 disk", async () => {
    const id = await cloud.startVm("nfs", second);
    await cloud.frontEnd.run(`mkdir -p /tmp/files/etc && echo saved >"/tmp/files/etc/a b"
        /sbin/mke2fs -q -t ext4 -d /tmp/files /tmp/ext4 4M
        ssh ${second.host.name} 'dd conv=notrunc of=$(ls /var/lib/one/datastores/*/${id}/disk.1)' </tmp/ext4`);
    // The first backup creates the backup job.
    await cloud.backUp();
    await cloud.configureBackupJob("BACKUP_VOLATILE=YES");
    await cloud.backUp();
    const read = (path: string) => cloud.runEntrypoint("vm-backup", "file", String(id), path);
    expect(await read("/etc/a b")).to.equal("saved\n");
    expect(await read("/etc/passwd").catch(String)).to.contain("no disk of this backup has");
  });

  it("backs up a guest's unwritten data with FS_FREEZE, and reports a VM without an agent", async () => {
    const id = await startAgentGuest(cloud, first);
    const read = () => cloud.runEntrypoint("vm-backup", "file", String(id), "/cached");
    await cloud.backUp();
    expect(await read().catch(String)).to.contain("no disk of this backup has");

    const withoutAgent = await cloud.startVm("nfs", second);
    await cloud.runManualCommands(manual.freeze.replace("npx opennebula-kubernetes ", ""));
    const failure = await cloud.backUp().then(() => "", String);
    expect(failure).to.match(new RegExp(`^failed: .*\\(${withoutAgent}\\).*guest agent$`, "m"));
    expect(await read()).to.equal("flushed\n");
    expect(await askAgent(first, id, "guest-fsfreeze-status")).to.contain("thawed");
  });
});
