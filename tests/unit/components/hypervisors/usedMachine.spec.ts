import { expect } from "chai";
import { libvirt, PlainMachine } from "../../../support/plainMachine";

describe("the script that makes a KVM host of a machine that is in use", () => {
  const machine = new PlainMachine();

  const lock =
    "Could not get lock /var/lib/apt/lists/lock. It is held by process 0 (unattended-upgr)";

  it("waits while the machine updates itself", async () => {
    const busy = `echo x >>"$FOLDER/tries"
      [ "$(wc -l <"$FOLDER/tries")" -gt 35 ] || { echo "E: ${lock}" >&2; exit 100; }`;
    machine.make("debian 12", { "apt-get": busy });
    const stdout = await machine.succeeds();
    const news = stdout.split("\n").filter((line) => line.startsWith("* "));
    const waiting = "* waiting for another program (process 0), which installs packages";
    expect(news).to.deep.equal([waiting, `${waiting}, for 60 s already`]);
  });

  const lost = "Failed to fetch https://mirror.example.net/it's one/7.4.1  Could not resolve";

  for (const [title, does, words] of [
    [
      "another program installs packages for minutes",
      { dpkg: 'echo "dpkg frontend lock was locked by another process with pid 0"; exit 2' },
      "75 failed: another program (process 0) has been installing packages for 120 s; try again when it has ended",
    ],
    [
      "OpenNebula's repository has nothing",
      {
        "apt-get": `case "$*" in
          update*) echo "W: ${lost}" ;;
          *) echo "E: Unable to locate package opennebula-node-kvm"; exit 100 ;;
        esac`,
      },
      `1 failed: opennebula-node-kvm can't be installed from https://mirror.example.net/it's one: ${lost}`,
    ],
    [
      "the disk is full",
      {
        "apt-get":
          '[ "$1" = update ] || { echo "cannot write: No space left on device"; exit 100; }',
        // Ubuntu 26.04 has a df without -m.
        df: `case $1 in *m*) exit 1 ;; esac; printf 'Filesystem K Used Free Use Mounted\\n/ 9 9 921600 9 /\\n/b 9 9 12300 9 /boot\\n'`,
      },
      "1 failed: no space left on the disk: /boot has only 12 MB free; remove old kernels there",
    ],
    [
      "a service hangs",
      { systemctl: '[ "$1" != restart ] || exec /bin/sleep 30' },
      "1 failed: `systemctl restart libvirtd` has failed, or hasn't ended within 1 s",
    ],
  ] as const) {
    it(`says so and ends where ${title}`, async () => {
      machine.make("debian 12", does);
      expect(await machine.fails({ timeoutSeconds: 1 })).to.equal(words);
    });
  }

  it("goes on if a package source of somebody else is broken", async () => {
    const broken = "The repository 'https://vendor.example.net stable' is not signed.";
    machine.make("debian 12", {
      "apt-get": `[ "$1" != update ] || { echo "E: ${broken}"; exit 100; }`,
    });
    const stdout = await machine.succeeds();
    expect(stdout).to.contain(`* warning: a package source can't be read: ${broken}\n`);
  });

  it("sets up libvirt after a run that was cut off before", async () => {
    machine.make("debian 12", {
      "apt-get": `case "$*" in *node-kvm) ${libvirt} && exit 1 ;; esac`,
    });
    await machine.fails();
    machine.folder.write("does/apt-get", "");
    await machine.succeeds();
    expect(machine.text("etc/libvirt/libvirtd.conf")).to.equal('host_uuid_source = "machine-id"\n');
  });

  const units = ["virtqemud.socket", "virtproxyd.socket", "virtlogd.socket"];
  const almalinux = (scripts: string, state: string) => ({
    dnf: `case "$*" in *node-kvm) ${libvirt} ;; esac`,
    rpm: `[ "$2" != --scripts ] || echo "${scripts}"`,
    systemctl: `[ "$1" != list-unit-files ] || printf '%s ${state} enabled\\n' ${units.join(" ")}`,
  });
  const changes = (): string[] =>
    machine.calls().filter((call) => /^systemctl (?!list)/.test(call));

  it("has one libvirt daemon on AlmaLinux, which never ends", async () => {
    machine.make("almalinux 9.6", almalinux("", "enabled"));
    await machine.succeeds();
    expect(changes()[0]).to.match(/^systemctl mask --now virtqemud.socket virtproxyd.socket libvi/);
    expect(changes().at(-1)).to.equal("systemctl restart libvirtd");
    expect(
      machine.text("etc/systemd/system/libvirtd.service.d/opennebula-kubernetes.conf"),
    ).to.equal("[Service]\nEnvironment=LIBVIRTD_ARGS=\n");
  });

  it("leaves libvirt to a package of OpenNebula that wants its modular daemons", async () => {
    machine.make("almalinux 9.6", almalinux("systemctl enable virtqemud", "masked"));
    await machine.succeeds({ version: "7.6.0" });
    expect(machine.calls().join("\n")).to.contain("module enable ruby:3.3");
    expect(changes()).to.include("systemctl unmask virtqemud.socket virtproxyd.socket");
    expect(changes()).to.include("systemctl enable --now virtqemud.socket virtproxyd.socket");
  });

  it("lets QEMU use the datastores where AppArmor guards it", async () => {
    machine.make("debian 13");
    machine.folder.write("etc/apparmor.d/abstractions/libvirt-qemu", "");
    await machine.succeeds();
    expect(machine.text("etc/apparmor.d/local/abstractions/libvirt-qemu")).to.contain(
      "/datastores/** rwk,",
    );
  });

  it("lets QEMU merge its disks after a backup, where libvirt has AppArmor forbid that", async () => {
    const profile = "etc/apparmor.d/libvirt/libvirt-1.files";
    const disk = '"/var/lib/one/datastores/0/42/disk.1"';
    const prepare = async (version: string, own = ""): Promise<string> => {
      machine.make("debian 13", { virsh: `echo ${version}` });
      machine.folder.write("etc/apparmor.d/abstractions/libvirt-qemu", "");
      machine.folder.write("etc/libvirt/qemu.conf", own);
      machine.folder.write(profile, `  ${disk} rk,\n  deny ${disk} w,\n`);
      await machine.succeeds();
      return machine.text("etc/libvirt/qemu.conf");
    };
    expect(await prepare("12.1.0")).to.equal("");
    expect(await prepare("11.3.0", 'security_driver = "apparmor"')).to.contain("apparmor");
    expect(await prepare("11.3.0")).to.equal('security_driver = "none"\n');
    expect(machine.text(profile)).to.equal(`  ${disk} rk,\n`);
    expect(machine.calls()).to.include(
      `apparmor_parser -r ${machine.folder.at("etc/apparmor.d/libvirt/libvirt-1")}`,
    );
  });
});
