import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { HostSetupSandbox } from "../../../support/hosts/hostSetupSandbox";
import { useTools } from "../../../support/mocha/tools";
import { projectRoot } from "../../../support/projectFiles";
import { runForOutput } from "../../../support/util/runCommand";
import { useTempDir } from "../../../support/util/tempDir";

const qemuConf = "etc/libvirt/qemu.conf";
const commonRules = "etc/apparmor.d/local/abstractions/libvirt-qemu";
const helper = "usr/lib/libvirt/virt-aa-helper";
const allDisks = "/var/lib/one/datastores/** rwk,\n";
const defaults = '#security_driver = "selinux"\n#sched_core = "none"\n';
const noDriver = 'security_driver = "none"\n';

// tests/long/image/appArmor runs these scripts with real AppArmor and libvirt.
describe("AppArmor in the KVM host setup script", () => {
  const host = new HostSetupSandbox();

  /** Creates a host on which libvirt is already installed. */
  function createHost(stubs: Readonly<Record<string, string>> = {}): void {
    host.create("debian 12", {
      "dpkg-divert": `case $1 in --listpackage) cat "$FOLDER/diverted" ;; *) echo LOCAL >"$FOLDER/diverted" ;; esac`,
      virsh: `case $* in --version) echo 9.0.0 ;;
        *capabilities) grep -q '^security_driver = "none"' "$FOLDER/${qemuConf}" || echo '<model>apparmor</model>' ;; esac`,
      ...stubs,
    });
    host.directory.write("sys/module/apparmor/parameters/enabled", "Y\n");
    host.directory.write("etc/apparmor.d/abstractions/libvirt-qemu");
    host.directory.write("etc/libvirt/libvirtd.conf");
    host.directory.write(qemuConf, defaults);
    host.directory.write(helper, "original");
    host.directory.write("diverted");
  }

  it("wraps virt-aa-helper once, and gives VMs no access to other disks", async () => {
    createHost();
    await host.expectSuccess();
    expect(await host.expectSuccess()).not.to.contain("warning");
    expect(host.readFile(`${helper}.distrib`)).to.equal("original");
    expect(host.readFile(helper)).to.match(/^#!\/bin\/dash\n/);
    expect(host.readFile(qemuConf)).to.equal(defaults);
    expect(existsSync(host.directory.resolve(commonRules))).to.equal(false);
  });

  it("lists the VMs that run without isolation", async () => {
    const qemu = "/usr/bin/qemu-kvm-one -name guest";
    createHost({
      ps: `echo 'unconfined ${qemu}=one-12,debug-threads=on -append -name guest=one-99,'
        echo 'libvirt-1 (enforce) ${qemu}=one-7,debug-threads=on'
        echo 'libvirt-2 (enforce) ${qemu}=one-8,debug-threads=on'`,
    });
    host.directory.write("etc/apparmor.d/libvirt/libvirt-1.files", allDisks);
    expect(await host.expectSuccess()).to.match(/warning: AppArmor doesn't isolate .*: 7 12\n/);
  });

  it("keeps and reports a disabled security_driver", async () => {
    createHost();
    host.directory.write(qemuConf, defaults + noDriver);
    expect(await host.expectSuccess()).to.match(/warning: .* remove security_driver from/);
    expect(host.readFile(qemuConf)).to.equal(defaults + noDriver);
  });

  it("keeps and reports a rule for all disks", async () => {
    createHost();
    host.directory.write(commonRules, allDisks);
    await host.expectSuccess();
    expect(await host.expectSuccess()).to.contain("warning: every VM can open the disks");
    expect(host.readFile(commonRules)).to.equal(allDisks);
  });
});

describe("The wrapper for virt-aa-helper", () => {
  const directory = useTempDir();
  useTools("dash");

  /** Passes a request to write to a file through the wrapper, and returns the VM's rules afterwards. */
  async function requestWrite(rules: string, file: string): Promise<string> {
    const wrapper = readFileSync(join(projectRoot, "docker/caretaker/enrolment/virt-aa-helper"))
      .toString()
      .replaceAll("/etc/apparmor.d/libvirt", directory.path)
      .replace("/usr/lib/libvirt/virt-aa-helper.distrib", "echo");
    const rulesFile = directory.write("vm.files", rules);
    const args = ["-r", "-u", "vm", "-F", directory.resolve(file)];
    const output = await runForOutput("dash", ["-c", wrapper, "wrapper", ...args]);
    expect(output).to.equal(`${args.join(" ")}\n`);
    return readFileSync(rulesFile, "utf8");
  }

  it("removes only the deny rule of the requested disk, and never that of a base image", async () => {
    const [first = "", ...others] = ["0/7/disk.0.snap/0", "0/7/disk.1", "1/0123abcd"].map(
      (file) => `  deny "${directory.write(file)}" w,\n`,
    );
    symlinkSync("disk.0.snap/0", directory.resolve("0/7/disk.0"));
    const rules = first + others.join("");
    expect(await requestWrite(rules, "0/7/disk.0")).to.equal(others.join(""));
    expect(await requestWrite(rules, "1/0123abcd")).to.equal(rules);
  });

  it("allows the backup socket in the VM's real directory", async () => {
    directory.write("nfs/7/tmp/scracth.0.qcow2");
    symlinkSync("nfs", directory.resolve("0"));
    expect(await requestWrite("", "0/7/tmp/scracth.0.qcow2")).to.equal(
      `  "${directory.resolve("nfs/7/backup.socket")}" rw,\n`,
    );
  });
});
