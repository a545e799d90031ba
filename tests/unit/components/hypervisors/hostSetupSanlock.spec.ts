import { expect } from "chai";
import { HostSetupSandbox } from "../../../support/hosts/hostSetupSandbox";

describe("the host setup script's sanlock configuration", () => {
  const host = new HostSetupSandbox();
  const failureReasonFile = "etc/sanlock/opennebula-kubernetes";
  /** Makes sanlock 5 write leases that sanlock 3 can read. */
  const compatibilitySetting = "create_old_delta_disk_version = 3.4\n";

  function createHost(system = "debian 12", stubs = {}): void {
    host.create(system, { "systemd-detect-virt": "exit 1", ...stubs });
    host.directory.write("etc/machine-id", "0123\n");
    host.directory.write("etc/modules-load.d/.keep", "");
    host.directory.write("etc/default/sanlock", 'enabled=1\nsanlock_opts="-w 0"\n');
  }

  it("installs sanlock and enables a watchdog that can reset the host", async () => {
    createHost();
    await host.expectSuccess({ lease: true });
    expect(host.readFile("etc/default/sanlock")).to.equal('enabled=1\nsanlock_opts=""\n');
    expect(host.readFile("etc/sanlock/sanlock.conf")).to.equal(
      `our_host_name = 0123\n${compatibilitySetting}`,
    );
    expect(host.readFile("etc/modules-load.d/opennebula-kubernetes.conf")).to.equal("softdog\n");
    expect(host.readFile(failureReasonFile)).to.equal("");
    expect(host.listCalls()).to.include.members([
      "usermod -aG sanlock oneadmin",
      "systemctl enable --now wdmd",
      "systemctl restart sanlock",
    ]);
  });

  it("preserves a sanlock daemon that holds leases, an existing watchdog and custom settings", async () => {
    createHost("almalinux 9.6", { sanlock: 'echo "s lvm_one:1:/dev/vg/lv:0"' });
    host.directory.write("dev/watchdog", "");
    host.directory.write("etc/sanlock/sanlock.conf", "our_host_name = mine\n");
    await host.expectSuccess({ lease: true });
    expect(host.readFile("etc/sanlock/sanlock.conf")).to.equal(
      `our_host_name = mine\n${compatibilitySetting}`,
    );
    const calls = host.listCalls().join("\n");
    expect(calls)
      .to.contain("install sanlock")
      .and.not.to.match(/modprobe|restart sanlock/);
  });

  for (const [condition, stubs, reason] of [
    ["is a VM", { "systemd-detect-virt": "exit 0" }, /^it is a virtual machine itself/],
    [
      "has no watchdog",
      { modprobe: "echo no such module; exit 1" },
      /^it has no watchdog: no such/,
    ],
    [
      "cannot install sanlock",
      { "apt-get": 'case "$*" in *sanlock) echo "E: none"; exit 1 ;; esac' },
      /^sanlock can't be installed: none/,
    ],
    [
      "cannot start sanlock",
      { systemctl: 'case "$*" in *wdmd) echo broken; exit 1 ;; esac' },
      /^sanlock doesn't start: broken/,
    ],
  ] as const) {
    it(`sets up a host that ${condition}, and warns that it cannot hold a lease`, async () => {
      createHost("debian 12", stubs);
      const stdout = await host.expectSuccess({ lease: true });
      expect(host.readFile(failureReasonFile)).to.match(reason);
      expect(stdout).to.contain(
        "* warning: this host can't hold a lease, so give it a `powerControl`",
      );
      expect(host.readFile("home/.ssh/authorized_keys")).to.contain("AAAAfirst");
    });
  }

  it("skips sanlock if leases are disabled", async () => {
    createHost();
    await host.expectSuccess();
    expect(host.listCalls().join("\n")).not.to.contain("sanlock");
  });
});
