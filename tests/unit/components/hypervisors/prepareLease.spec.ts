import { expect } from "chai";
import { PlainMachine } from "../../../support/plainMachine";

describe("the script that prepares a hypervisor for a lease", () => {
  const machine = new PlainMachine();
  const obstacle = "etc/sanlock/opennebula-kubernetes";
  /** Has sanlock 5 write leases that sanlock 3 reads. */
  const form = "create_old_delta_disk_version = 3.4\n";

  function make(system = "debian 12", does = {}): void {
    machine.make(system, { "systemd-detect-virt": "exit 1", ...does });
    machine.folder.write("etc/machine-id", "0123\n");
    machine.folder.write("etc/modules-load.d/.keep", "");
    machine.folder.write("etc/default/sanlock", 'enabled=1\nsanlock_opts="-w 0"\n');
  }

  it("installs sanlock, and has a watchdog reset the host", async () => {
    make();
    await machine.succeeds({ lease: true });
    expect(machine.text("etc/default/sanlock")).to.equal('enabled=1\nsanlock_opts=""\n');
    expect(machine.text("etc/sanlock/sanlock.conf")).to.equal(`our_host_name = 0123\n${form}`);
    expect(machine.text("etc/modules-load.d/opennebula-kubernetes.conf")).to.equal("softdog\n");
    expect(machine.text(obstacle)).to.equal("");
    expect(machine.calls()).to.include.members([
      "usermod -aG sanlock oneadmin",
      "systemctl enable --now wdmd",
      "systemctl restart sanlock",
    ]);
  });

  it("leaves a sanlock alone that holds leases, a watchdog that is there, and settings of the user", async () => {
    make("almalinux 9.6", { sanlock: 'echo "s lvm_one:1:/dev/vg/lv:0"' });
    machine.folder.write("dev/watchdog", "");
    machine.folder.write("etc/sanlock/sanlock.conf", "our_host_name = mine\n");
    await machine.succeeds({ lease: true });
    expect(machine.text("etc/sanlock/sanlock.conf")).to.equal(`our_host_name = mine\n${form}`);
    const calls = machine.calls().join("\n");
    expect(calls)
      .to.contain("install sanlock")
      .and.not.to.match(/modprobe|restart sanlock/);
  });

  for (const [why, does, reason] of [
    [
      "is a virtual machine",
      { "systemd-detect-virt": "exit 0" },
      /^it is a virtual machine itself/,
    ],
    [
      "has no watchdog",
      { modprobe: "echo no such module; exit 1" },
      /^it has no watchdog: no such/,
    ],
    [
      "has no package of sanlock",
      { "apt-get": 'case "$*" in *sanlock) echo "E: none"; exit 1 ;; esac' },
      /^sanlock can't be installed: none/,
    ],
    [
      "doesn't start it",
      { systemctl: 'case "$*" in *wdmd) echo broken; exit 1 ;; esac' },
      /^sanlock doesn't start: broken/,
    ],
  ] as const) {
    it(`makes a hypervisor of a machine that ${why}, and says that it can't hold a lease`, async () => {
      make("debian 12", does);
      const stdout = await machine.succeeds({ lease: true });
      expect(machine.text(obstacle)).to.match(reason);
      expect(stdout).to.contain(
        "* warning: this host can't hold a lease, so give it a `powerControl`",
      );
      expect(machine.text("home/.ssh/authorized_keys")).to.contain("AAAAfirst");
    });
  }

  it("does nothing of that without leases", async () => {
    make();
    await machine.succeeds();
    expect(machine.calls().join("\n")).not.to.contain("sanlock");
  });
});
