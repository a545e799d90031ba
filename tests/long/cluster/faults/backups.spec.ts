import { closeSync, existsSync, openSync, readSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { coreServices, lowCpuServices } from "../../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { Cleanup } from "../../../support/mocha/cleanup";
import { eventually } from "../../../support/util/eventually";
import { Cloud, running } from "../../histories/cloud";
import { FakeBmc, waitForFencingTests } from "./fakeBmc";
import type { KvmHost } from "./kvmHost";
import { addServer, createDatastoreDirectory, requireRealHosts } from "./realCloud";

const template = `DISK=[TYPE=fs,FORMAT=raw,SIZE=1,DEV_PREFIX=vd]
OS=[ARCH=x86_64,MACHINE=pc]
FEATURES=[ACPI=yes,GUEST_AGENT=no]`;

describe("VM failover from a real host that fails during a backup", function () {
  this.timeout(1_800_000);
  const remains = new Cleanup();
  const servers = new Map<string, KvmHost>();
  let shared: string;
  let frontEnd: TestFrontEnd;
  let cloud: Cloud;

  before(async function () {
    await requireRealHosts(this);
    shared = createDatastoreDirectory();
    for (let number = 0; number < 2; number++) {
      const server = await addServer(remains, number, shared);
      servers.set(server.host.name, server);
    }
    const controller = new FakeBmc(servers);
    remains.add(() => controller.close());
    const redfish = await controller.listen(getWorkstationAddress());
    const hypervisors = [...servers.values()].map((server) => ({
      ...server.toHypervisorArgs(),
      powerControl: { redfish, system: server.host.name },
    }));
    const services = { ...lowCpuServices, ...coreServices };
    frontEnd = await TestFrontEnd.deploy({ services, hypervisors, recovery: {} });
    remains.add(() => frontEnd.remove());
    await frontEnd.waitForEnrollment();
    const { address = "", password } = frontEnd;
    const noOutput = (): Promise<string> => Promise.resolve("");
    cloud = new Cloud({ address, password, template, run: noOutput, check: noOutput });
    await cloud.populate([...servers.keys()], 1);
    await waitForFencingTests(servers.size, () => cloud.call("hostpool.info"));
  });

  after(() => remains.run());

  const describeVm = async (): Promise<string> => {
    const [vm] = await cloud.listVms();
    return vm === undefined ? "" : `${vm.state} on ${vm.host}`;
  };

  it("preserves everything that the VM has written since the backup began", async () => {
    const [[first, server], [second]] = [...servers] as [[string, KvmHost], [string, KvmHost]];
    await eventually(
      "the VM runs",
      async () => (await describeVm()) === `${running} on ${first}`,
      120,
    );
    // Creates the overlay as OpenNebula does at the start of a backup.
    const vmPath = `${String(cloud.datastore)}/0`;
    const directory = join(shared, vmPath);
    const overlay = "tmp/overlay_0.qcow2";
    const snapshot = `cd /var/lib/one/datastores/${vmPath}
      mkdir tmp && touch ${overlay} && chown -R oneadmin: tmp
      virsh -c qemu:///system snapshot-create-as one-0 one-0-backup --disk-only --diskspec vda,file=$PWD/${overlay}`;
    await server.exec("bash", "-c", snapshot);
    const write =
      'qemu-io -d /machine/peripheral/virtio-disk0/virtio-backend "write -P 90 64k 512"';
    const monitor = ["virsh", "-c", "qemu:///system", "qemu-monitor-command", "one-0", "--hmp"];
    await server.exec(...monitor, write);
    expect(readTestByte(join(directory, "disk.0"))).to.equal(0);

    await server.powerOff();
    const isBack = async (): Promise<boolean> => (await describeVm()) === `${running} on ${second}`;
    await eventually("the VM runs on the other host", isBack, 300);
    expect(readTestByte(join(directory, "disk.0"))).to.equal(90);
    expect(existsSync(join(directory, overlay))).to.equal(false);
  });
});

/** Reads the byte that the test writes. */
function readTestByte(disk: string): number {
  const file = openSync(disk, "r");
  const bytes = Buffer.alloc(1);
  readSync(file, bytes, 0, 1, 65_536);
  closeSync(file);
  return bytes[0] ?? 0;
}
