import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { getString } from "../../../../cli/lib/util/json";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { Cleanup } from "../../../support/mocha/cleanup";
import { readManualCommands } from "../../../support/util/manualCommands";
import type { KvmHost } from "../faults/kvmHost";
import { requireRealHosts } from "../faults/realCloud";
import { findRbdImage, waitForWrites, writeMarker } from "./cephDisks";
import { CephServer } from "./cephServer";
import { StorageCloud } from "./storageCloud";
import { expectConfinedTransfers } from "./transfers";

const manual = {
  createPool: readManualCommands("hosts/shared-storage.md", "Ceph RBD"),
  configureHost: readManualCommands("hosts/shared-storage.md", "Ceph RBD, 2"),
  createCephDatastores: readManualCommands("hosts/shared-storage.md", "Ceph RBD, 3"),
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

describe("Shared storage with Ceph", function () {
  this.timeout(3_600_000);
  const cleanup = new Cleanup();
  let cloud: StorageCloud;
  let first: KvmHost;
  let second: KvmHost;
  let ceph: CephServer;

  before(async function () {
    await requireRealHosts(this);
    cloud = await StorageCloud.start(cleanup);
    [first, second] = cloud.servers;
    await cloud.runManualCommands(manual.disableLocalDatastore);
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

  after(() => cleanup.run());
  afterEach(() => cloud.reset());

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

  it("moves and saves disks without a login that reaches further", () =>
    expectConfinedTransfers(cloud, "ceph"));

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
    await cloud.configureBackupJob("MODE=INCREMENT");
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
