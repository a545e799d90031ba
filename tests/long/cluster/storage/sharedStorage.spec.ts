import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { getString } from "../../../../cli/lib/util/json";
import { installNfsClient } from "../../../support/hosts/nfsClient";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { eventually } from "../../../support/image/docker";
import { Cleanup } from "../../../support/mocha/cleanup";
import { readManualCommands } from "../../../support/util/manualCommands";
import type { KvmHost } from "../faults/kvmHost";
import { requireRealHosts } from "../faults/realCloud";
import { findRbdImage, waitForWrites, writeMarker } from "./cephDisks";
import { CephServer } from "./cephServer";
import { StorageCloud } from "./storageCloud";

const manual = {
  createPool: readManualCommands("hosts/shared-storage.md", "Ceph RBD"),
  configureHost: readManualCommands("hosts/shared-storage.md", "Ceph RBD, 2"),
  createCephDatastores: readManualCommands("hosts/shared-storage.md", "Ceph RBD, 3"),
  createNfsDatastores: readManualCommands("hosts/shared-storage.md", "NFS"),
  disableLocalDatastore: readManualCommands(
    "hosts/shared-storage.md",
    "Place VMs on the new datastore",
  ),
};

/** A qemu-img wrapper whose first export from Ceph fails and leaves an empty disk, as on a full file system. */
const failingExport = `#!/bin/bash
[[ $* == "convert -f rbd "* ]] || exec /usr/bin/qemu-img "$@"
mkdir /tmp/export-failed 2>/dev/null || exec /usr/bin/qemu-img "$@"
/usr/bin/qemu-img create -f qcow2 "\${@: -1}" 16M
exit 1
`;

describe("Shared storage on real KVM hosts", function () {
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
  });

  after(() => cleanup.run());

  async function resetCloud(): Promise<void> {
    await cloud.restoreHosts();
    await cloud.vms.terminateAll();
  }

  describe("with Ceph", () => {
    let ceph: CephServer;

    before(async () => {
      ceph = await CephServer.start(cleanup, getWorkstationAddress());
      await ceph.run(`cd /root\n${manual.createPool}`);
      for (const file of ["ceph.conf", "ceph.client.libvirt.keyring"]) {
        const text = `${await ceph.run(`cat /root/${file}`)}\n`;
        for (const { host } of cloud.servers) {
          writeFileSync(join(host.root, "etc/ceph", file), text);
        }
      }
      for (const server of cloud.servers) await server.exec("bash", "-ec", manual.configureHost);
      await cloud.runManualCommands(
        manual.createCephDatastores.replace("ceph1 ceph2 ceph3", getWorkstationAddress()),
      );
      await cloud.importGuest("ceph-images");
    });

    afterEach(resetCloud);

    /** Starts a VM that keeps writing, and writes a marker to its disk. */
    async function startVm(server: KvmHost, marker: number): Promise<number> {
      const id = await cloud.startVm("ceph", server);
      await waitForWrites(ceph, await findRbdImage(cloud, id), 1);
      await writeMarker(server, id, marker);
      return id;
    }

    /** Asserts that a VM keeps writing to a disk with this history, and has never seen a second writer. */
    async function expectDisk(id: number, boots: number, marker: number): Promise<void> {
      const disk = await waitForWrites(ceph, await findRbdImage(cloud, id), boots);
      expect(disk).to.include({ marker, foreignWrites: 0 });
    }

    it("fails a VM over with its data after a power loss, and live-migrates it back", async () => {
      const id = await startVm(first, 11);
      await first.powerOff();
      await cloud.waitUntilRunning(id, second);
      await expectDisk(id, 2, 11);
      await cloud.waitUntilOffline(first);

      await cloud.restoreHosts();
      expect(await cloud.check()).to.deep.equal([]);
      await cloud.migrate(id, first);
      await expectDisk(id, 2, 11);
    });

    it("fences a hung host that holds the disk lock, and fails its VM over", async () => {
      const id = await startVm(second, 12);
      await second.freeze();
      await cloud.waitUntilRunning(id, first);
      expect(second.isOn).to.equal(false);
      await expectDisk(id, 2, 12);
      await cloud.waitUntilOffline(second);
    });

    it("restores a backup as a copy, and in place while the first host in BRIDGE_LIST is down", async () => {
      const id = await startVm(second, 21);
      await cloud.backUp();
      await writeMarker(second, id, 22);
      const copy = await cloud.restoreCopy(id);
      await expectDisk(copy, 2, 21);
      await expectDisk(id, 1, 22);
      expect(await cloud.check()).to.deep.equal([]);

      await cloud.frontEnd.run(`onevm terminate --hard ${copy}; onevm poweroff --hard ${id}`);
      await cloud.vms.waitForState(copy, "gone");
      await cloud.vms.waitForState(id, "poff");
      await first.powerOff();
      await cloud.runEntrypoint("vm-backup", "restore", String(id), "--in-place");
      await cloud.frontEnd.run(`onevm resume ${id}`);
      await expectDisk(id, 2, 21);
      await cloud.waitUntilOffline(first);
    });

    it("retries a failed export, and restores increments from both sides of a migration", async () => {
      const id = await startVm(first, 31);
      writeFileSync(join(first.host.root, "usr/local/bin/qemu-img"), failingExport, {
        mode: 0o755,
      });
      await cloud.frontEnd.run(
        "echo MODE=INCREMENT >/tmp/job && onebackupjob update vm-backup /tmp/job --append",
      );
      expect(await cloud.backUp()).to.contain("1 backups failed: retrying them once");
      await cloud.migrate(id, second);
      await writeMarker(second, id, 32);
      await cloud.backUp();
      expect(await cloud.frontEnd.run(`onevm show -x ${id}`)).to.match(/<LAST_INCREMENT_ID>\D*1\D/);
      await expectDisk(await cloud.restoreCopy(id), 2, 32);
    });

    it("lets `check` report missing and orphaned RBD images", async () => {
      const id = await startVm(first, 41);
      const image = await findRbdImage(cloud, id);
      await cloud.frontEnd.run(`onevm poweroff --hard ${id}`);
      await cloud.vms.waitForState(id, "poff");
      await ceph.run(`rbd mv ${image} one/one-0-9999-0`);
      const findings = await cloud.check();
      await ceph.run(`rbd mv one/one-0-9999-0 ${image}`);
      expect(findings.map((finding) => getString(finding, "kind"))).to.have.members([
        "missing-disk",
        "unused-volumes",
      ]);

      await cloud.vms.terminateAll();
      expect(await ceph.run("rbd ls one"), "disks of terminated VMs").not.to.match(/^one-\w+-\d/m);
    });
  });

  describe("with OpenNebula's NFS automount", () => {
    before(async () => {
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

    afterEach(resetCloud);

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

    it("reads a single file from the backup of a volatile ext4 disk", async () => {
      const id = await cloud.startVm("nfs", second);
      await cloud.frontEnd.run(`mkdir -p /tmp/files/etc && echo saved >"/tmp/files/etc/a b"
        /sbin/mke2fs -q -t ext4 -d /tmp/files /tmp/ext4 4M
        ssh ${second.host.name} 'dd conv=notrunc of=$(ls /var/lib/one/datastores/*/${id}/disk.1)' </tmp/ext4`);
      // The first backup creates the backup job.
      await cloud.backUp();
      await cloud.frontEnd.run(
        "echo BACKUP_VOLATILE=YES >/tmp/job && onebackupjob update vm-backup /tmp/job --append",
      );
      await cloud.backUp();
      const read = (path: string) => cloud.runEntrypoint("vm-backup", "file", String(id), path);
      expect(await read("/etc/a b")).to.equal("saved\n");
      expect(await read("/etc/passwd").catch(String)).to.contain("no disk of this backup has");
    });
  });
});
