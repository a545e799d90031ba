import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { prepareCommand } from "../../../../components/hypervisors/hostScript";
import { runCommand } from "../../../support/command";
import { libvirt, PlainMachine } from "../../../support/plainMachine";
import { valueOf } from "../../../support/settle";

describe("the script that makes a KVM host of a machine", () => {
  const machine = new PlainMachine();

  for (const [system, place] of [
    ["debian 12", "Debian/12"],
    ["debian 13", "Debian/13"],
    ["ubuntu 26.04", "Ubuntu/26.04"],
  ] as const) {
    it(`installs OpenNebula's packages on ${system}`, async () => {
      machine.make(system);
      const stdout = await machine.succeeds();
      expect(stdout).to.match(/whole\n$/);
      const key = machine.folder.at("etc/apt/keyrings/opennebula-kubernetes.asc");
      expect(machine.text("etc/apt/sources.list.d/opennebula-kubernetes.list")).to.equal(
        `deb [signed-by=${key}] https://mirror.example.net/it's one/7.4.1/${place} stable opennebula\n`,
      );
      expect(
        machine.calls().some((call) => /^apt-get install .* opennebula-node-kvm$/.test(call)),
      ).to.equal(true);
    });
  }

  const offer = `for name; do printf '%s:\\n  Installed: (none)\\n  Candidate: 1\\n' "$name"; done`;
  const installations = (): string[] =>
    machine.calls().filter((call) => /^apt-get install .*node-kvm$/.test(call));

  it("installs what hypervisors use by name, and not all that Debian recommends", async () => {
    machine.make("debian 12", { "apt-cache": `[ "$1" != policy ] || { shift; ${offer}; }` });
    await machine.succeeds();
    expect(installations()).to.have.length(1);
    expect(installations()[0]).to.match(
      /--no-install-recommends .*netcat-openbsd.* ovmf .*qemu-block-extra.* swtpm .*opennebula-node-kvm$/,
    );
    expect(machine.calls().some((call) => /^apt-mark auto .*ovmf/.test(call))).to.equal(true);
  });

  for (const [system, tools] of [
    ["debian 12", "libnbd-bin python3-libnbd python3-numpy python3-yaml sudo"],
    ["almalinux 9.6", "libnbd python3-libnbd python3-numpy python3-pyyaml sudo"],
  ] as const) {
    it(`installs the tools that the drivers call on ${system}, safe from autoremove`, async () => {
      machine.make(system, {
        "apt-cache": `[ "$1" != policy ] || { shift; ${offer}; }`,
        dnf: `case "$*" in *install*node-kvm) ${libvirt} ;; esac`,
      });
      await machine.succeeds();
      const findWords = (pattern: RegExp): string[] =>
        machine.calls().flatMap((call) => (pattern.test(call) ? call.split(" ") : []));
      expect(findWords(/install .*node-kvm$/)).to.include.members(tools.split(" "));
      const automatic = findWords(/^apt-mark auto/);
      expect(tools.split(" ").filter((tool) => automatic.includes(tool))).to.deep.equal([]);
    });
  }

  for (const architecture of ["amd64", "arm64"]) {
    it(`installs ARM firmware only on ARM hosts: ${architecture}`, async () => {
      machine.make("debian 12", {
        dpkg: `[ "$1" != --print-architecture ] || echo ${architecture}`,
      });
      await machine.succeeds();
      expect(installations()[0]?.includes(" qemu-efi-aarch64 ")).to.equal(architecture === "arm64");
    });
  }

  it("retries if OpenNebula's package was configured before swtpm-tools", async () => {
    machine.make("debian 12", {
      "apt-get": `case "$*" in *node-kvm)
        mkdir "$FOLDER/swtpm" 2>/dev/null && echo "chown: cannot access '/var/lib/swtpm-localca/'" && exit 100
        ${libvirt} ;;
      esac`,
    });
    await machine.succeeds();
    expect(installations()).to.have.length(2);
  });

  it("sets libvirt up also where its packages came first", async () => {
    machine.make("debian 12");
    await machine.installsPackages();
    expect(machine.text("etc/libvirt/libvirtd.conf")).to.equal("");
    await machine.succeeds();
    expect(machine.text("etc/libvirt/libvirtd.conf")).to.contain("host_uuid_source");
  });

  it("leaves the choice to Debian if a part doesn't fit a libvirt from elsewhere", async () => {
    machine.make("debian 12", {
      "apt-get": `case "$*" in
        *--no-install-recommends*node-kvm) echo "E: unmet dependencies"; exit 100 ;;
        *node-kvm) ${libvirt} ;;
      esac`,
    });
    await machine.succeeds();
    expect(installations()).to.have.length(2);
  });

  for (const [system, place, repositories] of [
    ["almalinux 9.6", "AlmaLinux", "dnf config-manager --set-enabled crb highavailability"],
    ["rocky 10.0", "RedHat", "dnf config-manager --set-enabled crb highavailability"],
    ["rhel 9.6", "RedHat", "crb enable"],
  ] as const) {
    it(`installs them on ${system}, with the repositories that it lacks`, async () => {
      machine.make(system, {
        dnf: `case "$*" in
          *epel-release*) touch "$FOLDER/epel" ;;
          *install*node-kvm) [ -e "$FOLDER/epel" ] || exit 1; ${libvirt} ;;
        esac`,
      });
      await machine.succeeds();
      expect(machine.text("etc/yum.repos.d/opennebula-kubernetes.repo")).to.contain(
        `baseurl=https://mirror.example.net/it's one/7.4.1/${place}/$releasever/$basearch\n`,
      );
      expect(machine.calls()).to.include(repositories);
    });
  }

  it("refuses other systems, and users other than root, before it does anything", async () => {
    machine.make("fedora 42");
    expect(await machine.fails()).to.contain(
      "1 failed: fedora/42 isn't a system for hypervisors; take Deb",
    );
    machine.make("debian 12", { id: "echo 1000" });
    expect(await machine.fails()).to.equal("1 failed: run this as root");
    expect(machine.calls().filter((call) => !call.startsWith("id "))).to.deep.equal([]);
  });

  it("changes nothing when it runs again", async () => {
    machine.make("debian 12");
    const files = [
      "etc/apt/sources.list.d/opennebula-kubernetes.list",
      "etc/libvirt/libvirtd.conf",
      "home/.ssh/authorized_keys",
      "home/.ssh/known_hosts",
    ];
    await machine.succeeds();
    const before = files.map((file) => machine.text(file));
    await machine.succeeds();
    expect(files.map((file) => machine.text(file))).to.deep.equal(before);
    expect(before[2]).to.equal("ssh-rsa AAAAfirst\nssh-ed25519 AAAAsecond\n");
    expect(before[3]).to.equal("one.example.net ssh-ed25519 AAAAhost\n");
  });

  for (const [candidate, isEnough] of [
    ["7.4.1-1", true],
    ["7.6.0-1", false],
    ["7.4.0-1", false],
    ["(none)", false],
  ] as const) {
    it(`${isEnough ? "uses" : "adds to"} a package source of the machine's own that has ${candidate}`, async () => {
      machine.make("debian 12", {
        "apt-cache": `printf 'opennebula-node-kvm:\\n  Installed: (none)\\n  Candidate: ${candidate}\\n'`,
      });
      await machine.succeeds();
      const added = join(machine.folder.path, "etc/apt/sources.list.d/opennebula-kubernetes.list");
      expect(existsSync(added)).to.equal(!isEnough);
    });
  }

  it("keeps libvirt's settings, and keys that are there, even without a line break at the end", async () => {
    machine.make("debian 12");
    machine.folder.write("etc/libvirt/libvirtd.conf", "max_clients = 5\n");
    machine.folder.write("home/.ssh/authorized_keys", 'from="192.0.2.1" ssh-rsa AAAAfirst admin');
    await machine.succeeds({}, "auto");
    expect(machine.text("etc/libvirt/libvirtd.conf")).to.equal("max_clients = 5\n");
    expect(machine.text("home/.ssh/authorized_keys")).to.equal(
      'from="192.0.2.1" ssh-rsa AAAAfirst admin\nssh-ed25519 AAAAsecond\n',
    );
    expect(machine.text("home/.ssh/known_hosts")).to.equal("");
  });

  it("is in one line what it is in many", async () => {
    const { stdout } = await runCommand("sh", [
      "-c",
      await valueOf(prepareCommand("echo 'a line'\n")),
    ]);
    expect(stdout).to.equal("a line\n");
  });
});
