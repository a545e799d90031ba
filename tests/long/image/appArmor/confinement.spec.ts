import { expect } from "chai";
import { usePod } from "../../../image/support/suiteHooks";
import { getConfiguredRepository } from "../../../support/image/packageRepository";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipAfterFailure, skipBecause } from "../../../support/mocha/skip";
import { AppArmorHost } from "./appArmorHost";
import { BackupCloud } from "./backupCloud";

const qemuConf = "/etc/libvirt/qemu.conf";
const noDriver = `echo 'security_driver = "none"' >>${qemuConf} && systemctl restart libvirtd`;
const onBothDisks = (...blocks: number[]): number[][] => [blocks, blocks];

// The tests share one host and run in order.
describe("VM backups on a host that enforces AppArmor", function () {
  this.timeout(3_600_000);
  skipAfterFailure(this);
  const remains = new Cleanup();
  after(() => remains.run());
  const pod = usePod();
  let host: AppArmorHost;
  let cloud: BackupCloud;
  let publicKey: string;
  /** The VM that is backed up before the host setup script runs. Its second disk is raw. */
  let firstVm: number;
  /** The VM that starts while libvirt's AppArmor driver is disabled. Both of its disks have a shared base image. */
  let vm: number;

  before(async function () {
    const repository = getConfiguredRepository();
    if (repository === undefined) return skipBecause(this, "the fake oned has no backup drivers");
    const { version, url: packageRepository, keyUrl: packageKey } = repository;
    host = await AppArmorHost.start(remains, pod, { version, packageRepository, packageKey });
    publicKey = (await pod.read("credentials/ssh-public-key")).trim();
    await host.run(`echo '${publicKey}' >>~oneadmin/.ssh/authorized_keys`);
    cloud = new BackupCloud(await pod.boot(), host);
    await cloud.populate();
  });

  /** Reads the PID and the AppArmor label of a VM's QEMU process. */
  const describeQemu = (id: number): Promise<string> =>
    host.run(
      `pid=$(cat /run/libvirt/qemu/one-${id}.pid); echo $pid $(cat /proc/$pid/attr/current)`,
    );
  const enforced = /^\d+ libvirt-[\da-f-]+ \(enforce\)$/;

  const listOverlays = async (id: number): Promise<string[]> =>
    (await host.run(`virsh domblklist one-${id}`)).match(/overlay_\d/g) ?? [];

  it("can't merge overlays without the host setup script, even with a rule for all disks", async () => {
    await host.run(
      "echo '/var/lib/one/datastores/** rwk,' >>/etc/apparmor.d/local/abstractions/libvirt-qemu",
    );
    firstVm = await cloud.startVm("raw");
    expect(await describeQemu(firstVm)).to.match(enforced);
    expect(await cloud.mergeOverlays(firstVm)).to.contain("AppArmor on 127.0.0.2 would prevent");

    await cloud.backUp(firstVm, 1);
    expect(await listOverlays(firstVm)).to.deep.equal(["overlay_0", "overlay_1"]);
    expect(await cloud.mergeOverlays(firstVm)).to.match(/can't merge .*Permission denied/s);
  });

  it("prepares the host and reports the rule for all disks, while VMs keep running", async () => {
    vm = await cloud.startVm("data");
    await cloud.write(vm, 1);
    const before = [await describeQemu(firstVm), await describeQemu(vm)];
    expect(await host.runSetupScript(publicKey)).to.contain("warning: every VM can open the disks");
    expect([await describeQemu(firstVm), await describeQemu(vm)]).to.deep.equal(before);
    await cloud.write(vm, 2);
  });

  it("merges the overlays that AppArmor had blocked, without losing writes", async () => {
    await cloud.write(firstVm, 2);
    expect(await cloud.mergeOverlays(firstVm)).to.equal("");
    expect(await listOverlays(firstVm)).to.deep.equal([]);
    await cloud.change(firstVm, `poweroff --hard ${firstVm}`, "off");
    expect(await cloud.readDisks(firstVm)).to.deep.equal(onBothDisks(1, 2));
  });

  it("confines a VM when it next starts without that rule", async () => {
    await host.run(": >/etc/apparmor.d/local/abstractions/libvirt-qemu");
    await cloud.change(vm, `poweroff --hard ${vm}`, "off");
    await cloud.change(vm, `resume ${vm}`);
    expect(await describeQemu(vm)).to.match(enforced);
    expect(await cloud.probeConfinement()).to.equal(null);
  });

  it("backs up a VM with two disks twice", async () => {
    await cloud.backUp(vm, 3);
    expect(await listOverlays(vm)).to.deep.equal([]);
    expect(await cloud.readLatestBackup(vm)).to.deep.equal(onBothDisks(1, 2));
    expect(await cloud.mergeOverlays(vm)).to.equal("");
    await cloud.write(vm, 4);
    await cloud.backUp(vm, 5);
    expect(await listOverlays(vm)).to.deep.equal([]);
    expect(await cloud.readLatestBackup(vm)).to.deep.equal(onBothDisks(1, 2, 3, 4));
  });

  it("keeps QEMU from opening another VM's disk, and from writing to a shared base image", async () => {
    const open = (file: string, options: string): Promise<string> =>
      host.run(
        `virsh qemu-monitor-command one-${vm} --hmp 'drive_add 0 if=none,format=raw,file=${file},${options}'`,
      );
    const otherDisk = `/var/lib/one/datastores/101/${firstVm}/disk.1`;
    const baseImage = await cloud.run("oneimage show boot | awk '$1 == \"SOURCE\" { print $3 }'");
    await host.run(`test -r ${otherDisk} && test -w ${baseImage}`, "oneadmin");
    expect(await open(otherDisk, "readonly=on")).to.contain("Permission denied");
    // By default, QEMU falls back to opening a file read-only.
    expect(await open(baseImage, "readonly=off,auto-read-only=off")).to.contain(
      "Permission denied",
    );
    expect(await open(baseImage, "readonly=on")).to.equal("OK");
  });

  it("lets QEMU serve a backup on the socket that OpenNebula uses for increments", async () => {
    const directory = `/var/lib/one/datastores/101/${vm}`;
    const scratch = `${directory}/tmp/scracth.0.qcow2`;
    const backup = `<domainbackup mode='pull'><server transport='unix' socket='${directory}/backup.socket'/>
      <disks><disk name='vda' backup='yes' type='file'><scratch file='${scratch}'/></disk></disks></domainbackup>`;
    const script = `mkdir ${directory}/tmp && qemu-img create -q -f qcow2 ${scratch} 8M
      echo "${backup}" >/tmp/backup.xml
      virsh backup-begin one-${vm} --reuse-external --backupxml /tmp/backup.xml
      qemu-io -r -f raw -c 'read -v 320k 1' 'nbd+unix:///vda?socket=${directory}/backup.socket'
      virsh domjobabort one-${vm}`;
    expect(await host.run(script, "oneadmin")).to.match(/^00050000: +05/m);
  });

  it("keeps all writes after a power-off", async () => {
    expect(await describeQemu(vm)).to.match(enforced);
    await cloud.change(vm, `poweroff --hard ${vm}`, "off");
    expect(await cloud.readDisks(vm)).to.deep.equal(onBothDisks(1, 2, 3, 4, 5));
  });

  it("keeps and reports an administrator's own security_driver", async () => {
    await host.run(noDriver);
    expect(await host.runSetupScript(publicKey)).to.contain("warning: AppArmor doesn't confine");
    expect(await host.run(`grep ^security_driver ${qemuConf}`)).to.equal(
      'security_driver = "none"',
    );
  });
});
