import { expect } from "chai";
import { installLibvirtScript, HostSetupSandbox } from "../../../support/hosts/hostSetupSandbox";

/** An apt-cache stub that reports a package as installed if installed/ has a file with its name. */
const aptCache = `[ "$1" != policy ] || { shift; for name; do
  [ -e "$FOLDER/installed/$name" ] && version=1 || version='(none)'
  printf '%s:\\n  Installed: %s\\n  Candidate: 1\\n' "$name" "$version"
done; }`;

/** Returns an apt-get stub that runs `action` for the installation of the storage clients. */
const buildAptGet = (action: string): string =>
  `case "$*" in *node-kvm) ${installLibvirtScript} ;; *ceph-common*) ${action} ;; esac`;

const installClients = `mkdir -p "$FOLDER/installed"
  for name in nfs-common ceph-common qemu-block-extra rpcbind; do touch "$FOLDER/installed/$name"; done`;
const disableRpcbind = "systemctl disable --now rpcbind.socket rpcbind.service";

describe("the NFS and Ceph clients in the KVM host setup script", () => {
  const host = new HostSetupSandbox();
  const findCalls = (pattern: RegExp): string[] =>
    host.listCalls().filter((call) => pattern.test(call));

  it("are installed once on Debian, without leaving a new rpcbind listening", async () => {
    host.create("debian 12", { "apt-cache": aptCache, "apt-get": buildAptGet(installClients) });
    await host.expectSuccess();
    await host.expectSuccess();
    expect(findCalls(/^apt-get install .* nfs-common ceph-common/)).to.have.length(1);
    expect(findCalls(/^systemctl .*rpcbind/)).to.deep.equal([disableRpcbind]);
  });

  it("leave an existing rpcbind enabled", async () => {
    host.create("ubuntu 24.04", { "apt-cache": aptCache, "apt-get": buildAptGet(installClients) });
    host.directory.write("installed/rpcbind");
    await host.expectSuccess();
    expect(findCalls(/^apt-get install .* nfs-common ceph-common/)).to.have.length(1);
    expect(findCalls(/^systemctl .*rpcbind/)).to.deep.equal([]);
  });

  it("disable rpcbind in the run after an interrupted installation", async () => {
    const aptGet = buildAptGet(`${installClients}; echo 'No space left on device'; exit 100`);
    host.create("debian 12", { "apt-cache": aptCache, "apt-get": aptGet });
    expect(await host.runToFailure()).to.match(/^1 failed: no space left/);
    await host.expectSuccess();
    expect(findCalls(/^systemctl .*rpcbind/)).to.deep.equal([disableRpcbind]);
  });

  it("cause only a warning if a mirror lacks them", async () => {
    const aptGet = buildAptGet("echo 'E: Failed to fetch ceph-common.deb'; exit 100");
    host.create("debian 12", { "apt-cache": aptCache, "apt-get": aptGet });
    expect(await host.expectSuccess()).to.match(
      /warning: nfs-common ceph-common .*can't be installed.*Failed to fetch/,
    );
    expect(host.readFile("home/.ssh/authorized_keys")).to.contain("AAAAfirst");
  });

  for (const isOffered of [true, false]) {
    it(`include ceph-common on AlmaLinux only if a repository has it: ${isOffered}`, async () => {
      const query = isOffered ? "echo ceph-common-2:18.2.7-1.el9s.x86_64" : ":";
      host.create("almalinux 9.6", {
        rpm: `[ "$*" != "-q ceph-common" ] || exit 1`,
        dnf: `case "$*" in *install*node-kvm) ${installLibvirtScript} ;; *"repoquery ceph-common") ${query} ;; esac`,
      });
      const output = await host.expectSuccess();
      expect(findCalls(/^dnf .*install nfs-utils qemu-kvm-block-rbd$/)).to.have.length(1);
      expect(findCalls(/^dnf .*install ceph-common$/)).to.have.length(isOffered ? 1 : 0);
      expect(output.includes("no repository of this host has ceph-common")).to.equal(!isOffered);
    });
  }
});
