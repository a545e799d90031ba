import { expect } from "chai";
import { installLibvirtScript, HostSetupSandbox } from "../../../support/hosts/hostSetupSandbox";

describe("the KVM host setup script on a host that is already in use", () => {
  const host = new HostSetupSandbox();

  const lock =
    "Could not get lock /var/lib/apt/lists/lock. It is held by process 0 (unattended-upgr)";

  it("waits for unattended upgrades to finish", async () => {
    const busy = `echo x >>"$FOLDER/tries"
      [ "$(wc -l <"$FOLDER/tries")" -gt 35 ] || { echo "E: ${lock}" >&2; exit 100; }`;
    host.create("debian 12", { "apt-get": busy });
    const stdout = await host.expectSuccess();
    const progress = stdout.split("\n").filter((line) => line.startsWith("* "));
    const waiting = "* waiting for another program (process 0), which installs packages";
    expect(progress).to.deep.equal([waiting, `${waiting}, for 60 s already`]);
  });

  const fetchError = "Failed to fetch https://mirror.example.net/it's one/7.4.1  Could not resolve";

  for (const [title, stubs, message] of [
    [
      "another process holds the package lock for minutes",
      { dpkg: 'echo "dpkg frontend lock was locked by another process with pid 0"; exit 2' },
      "75 failed: another program (process 0) has been installing packages for 120 s; try again when it has ended",
    ],
    [
      "OpenNebula's repository is unreachable",
      {
        "apt-get": `case "$*" in
          update*) echo "W: ${fetchError}" ;;
          *) echo "E: Unable to locate package opennebula-node-kvm"; exit 100 ;;
        esac`,
      },
      `1 failed: opennebula-node-kvm can't be installed from https://mirror.example.net/it's one: ${fetchError}`,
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
    it(`fails with an explanation if ${title}`, async () => {
      host.create("debian 12", stubs);
      expect(await host.runToFailure({ timeoutSeconds: 1 })).to.equal(message);
    });
  }

  it("continues if a third-party package source is broken", async () => {
    const broken = "The repository 'https://vendor.example.net stable' is not signed.";
    host.create("debian 12", {
      "apt-get": `[ "$1" != update ] || { echo "E: ${broken}"; exit 100; }`,
    });
    const stdout = await host.expectSuccess();
    expect(stdout).to.contain(`* warning: a package source can't be read: ${broken}\n`);
  });

  it("configures libvirt after an interrupted run", async () => {
    host.create("debian 12", {
      "apt-get": `case "$*" in *node-kvm) ${installLibvirtScript} && exit 1 ;; esac`,
    });
    await host.runToFailure();
    host.directory.write("does/apt-get", "");
    await host.expectSuccess();
    expect(host.readFile("etc/libvirt/libvirtd.conf")).to.equal(
      'host_uuid_source = "machine-id"\n',
    );
  });

  const units = ["virtqemud.socket", "virtproxyd.socket", "virtlogd.socket"];
  const almalinuxStubs = (scripts: string, state: string) => ({
    dnf: `case "$*" in *node-kvm) ${installLibvirtScript} ;; esac`,
    rpm: `[ "$2" != --scripts ] || echo "${scripts}"`,
    systemctl: `[ "$1" != list-unit-files ] || printf '%s ${state} enabled\\n' ${units.join(" ")}`,
  });
  const listSystemctlChanges = (): string[] =>
    host.listCalls().filter((call) => /^systemctl (?!list)/.test(call));

  it("runs the monolithic libvirtd without an idle timeout on AlmaLinux", async () => {
    host.create("almalinux 9.6", almalinuxStubs("", "enabled"));
    await host.expectSuccess();
    expect(listSystemctlChanges()[0]).to.match(
      /^systemctl mask --now virtqemud.socket virtproxyd.socket libvi/,
    );
    expect(listSystemctlChanges().at(-1)).to.equal("systemctl restart libvirtd");
    expect(
      host.readFile("etc/systemd/system/libvirtd.service.d/opennebula-kubernetes.conf"),
    ).to.equal("[Service]\nEnvironment=LIBVIRTD_ARGS=\n");
  });

  it("keeps the modular libvirt daemons if OpenNebula's package enables them", async () => {
    host.create("almalinux 9.6", almalinuxStubs("systemctl enable virtqemud", "masked"));
    await host.expectSuccess({ version: "7.6.0" });
    expect(host.listCalls().join("\n")).to.contain("module enable ruby:3.3");
    expect(listSystemctlChanges()).to.include(
      "systemctl unmask virtqemud.socket virtproxyd.socket",
    );
    expect(listSystemctlChanges()).to.include(
      "systemctl enable --now virtqemud.socket virtproxyd.socket",
    );
  });
});
