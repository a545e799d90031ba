import { expect } from "chai";
import { useTools } from "../../../../support/mocha/tools";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const library = "/usr/local/lib/opennebula-kubernetes/vm-backup";
const directory = "/var/lib/one/datastores/0/42";

/** Stubs for ssh, which runs the command locally, and for virsh, which reads the disk list from a file. */
const stubs = `
  mkdir -p /tmp/bin && export PATH=/tmp/bin:$PATH
  cat >/tmp/bin/ssh <<'EOF'
#!/bin/bash
while [[ $1 != kvm1 ]]; do shift; done
exec "\${@:2}"
EOF
  cat >/tmp/bin/virsh <<'EOF'
#!/bin/bash
shift 2
[[ $1 != --readonly ]] || shift
echo "$*" >>/tmp/calls
case $1 in
version) echo "Running against daemon: $LIBVIRT" ;;
capabilities) echo "<secmodel><model>$DRIVER</model></secmodel>" ;;
domblklist) printf ' Target   Source\\n-----\\n' && cat "/tmp/disks-$2" ;;
blockcommit) [[ -z $DENIED ]] && sed -i "s#^$3 .*#$3 $5#" "/tmp/disks-$2" ;;
esac
EOF
  chmod +x /tmp/bin/*`;

describe("Disk overlays that a backup left unmerged", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "gem:nokogiri");

  /** Returns the reasons that block the VMs' backups, the remaining overlay files, and the virsh calls. */
  async function runMerge(
    text: string,
    variables: Readonly<Record<string, string>> = {},
  ): Promise<string> {
    const { stdout, stderr } = await scripts.script(
      `${stubs}
      touch /tmp/calls
      ${text}
      # A process that looks like QEMU. Ruby prints a backtrace if it is killed while it starts.
      ruby -e 'sleep 300' -- -name guest=one-42 &>/dev/null &
      ruby -r ${library}/overlays.rb -r ${library}/machine.rb -r nokogiri -e '
        # OpenNebula returns the VMs as they were listed.
        cloud, known = Object.new, {}
        def cloud.update(*) = nil
        def cloud.call(*) = nil
        cloud.define_singleton_method(:show) { |kind, id| kind == "vm" ? known[id] : Nokogiri::XML("<NONE/>").root }
        machines = [[42, 2], [43, 1]].map do |id, disks|
          VmBackup::Machine.new(known[id] = Nokogiri::XML("<VM><ID>#{id}</ID><NAME>web</NAME><STATE>#{ENV["STATE"]}</STATE><LCM_STATE>3</LCM_STATE>" \\
            "<TEMPLATE>#{"<DISK><TYPE>FILE</TYPE></DISK>" * disks}</TEMPLATE>" \\
            "<HISTORY_RECORDS><HISTORY><HOSTNAME>kvm1</HOSTNAME><DS_ID>0</DS_ID></HISTORY></HISTORY_RECORDS></VM>").root, cloud)
        end
        VmBackup::Overlays.merge(machines).each { |id, reason| puts "#{id}: #{reason}" }'
      cd /var/lib/one && find . -name "*.qcow2" | sed 's/[0-9]\\{9,\\}/TIME/'
      grep -E "commit|delete" /tmp/calls || true
      kill $!`,
      "",
      { LIBVIRT: "12.1.0", DRIVER: "apparmor", DENIED: "", STATE: "3", ...variables },
    );
    return stdout + stderr.replace(/^.*warning.*$/gm, "");
  }

  const leftOverlays = `mkdir -p ${directory}/tmp && touch ${directory}/disk.0 ${directory}/disk.1 && echo new >${directory}/tmp/overlay_0.qcow2 && echo new >${directory}/tmp/overlay_1.qcow2
    echo "vda ${directory}/disk.0" >/tmp/disks-one-42`;
  const activeOverlay = `${leftOverlays}; echo "vdb ${directory}/tmp/overlay_1.qcow2" >>/tmp/disks-one-42`;

  it("are merged before the next backup could delete them", async () => {
    const vmDirectory = scripts.path(directory);
    expect(await runMerge(activeOverlay)).to.equal(
      // This overlay is kept because OpenNebula may or may not have merged it.
      "./datastores/0/42/unmerged-TIME/overlay_0.qcow2\n" +
        `blockcommit one-42 vdb --base ${vmDirectory}/disk.1 --active --pivot --keep-relative\n` +
        "snapshot-delete one-42 one-42-backup --metadata\n",
    );
  });

  it("block the VM's backup while the host can't merge them", async () => {
    const output = await runMerge(activeOverlay, { DENIED: "yes" });
    expect(output).to.match(
      /^42: kvm1 can't merge its overlays from an earlier backup, .* keep the VM running/,
    );
    expect(output).to.contain("/tmp/overlay_1.qcow2\n").and.not.contain("snapshot-delete");
  });

  it("are kept for manual recovery if the VM was restarted without them", async () => {
    const output = await runMerge(leftOverlays);
    expect(output).to.match(
      /^42: its disks are missing data written .*\/42\/unmerged-\d+ on kvm1\n/,
    );
    expect(output).to.contain("./datastores/0/42/unmerged-TIME/overlay_1.qcow2");
  });

  it("block the backup of a powered-off VM until a user merges them", async () => {
    const output = await runMerge(leftOverlays, { STATE: "8" });
    expect(output).to.match(
      /^42: its disks on kvm1 are missing .* `npx opennebula-kubernetes check --repair`/,
    );
    expect(output).to.contain("./datastores/0/42/tmp/overlay_1.qcow2");
  });

  it("aren't searched for on simulated hosts, which have no SSH login", async () => {
    const simulated = "echo machine_driver >/etc/one/oned.conf; echo exit 255 >/tmp/bin/ssh";
    expect(await runMerge(simulated)).to.equal("");
  });

  it("are avoided if AppArmor would deny merging more than one disk", async () => {
    for (const LIBVIRT of ["9.0.0", "12.0.0"]) {
      expect(await runMerge("", { LIBVIRT })).to.match(
        /^42: AppArmor on kvm1 would prevent merging its overlays after the backup; run [^\n]*\n$/,
      );
    }
    expect(await runMerge("", { LIBVIRT: "12.10.0" })).to.equal("");
    expect(await runMerge("", { LIBVIRT: "9.0.0", DRIVER: "none" })).to.equal("");
  });
});

describe("A killed overlay merge", () => {
  const scripts = ScriptSandbox.forSuite("ruby");
  useTools("qemu-img", "qemu-io");

  it("resumes even though the disk is newer than the overlay", async () => {
    const { stdout, stderr } = await scripts.script(
      `mkdir -p ${directory}/tmp /tmp/bin && cd ${directory}
      qemu-img create -q -f qcow2 disk.0 1M
      qemu-img create -q -f qcow2 -F qcow2 -b $PWD/disk.0 tmp/overlay_0.qcow2
      qemu-io -c "write -q -P 0x41 0 512" tmp/overlay_0.qcow2
      printf '%s\\n' '#!/bin/bash' 'touch disk.0' 'exit 1' >/tmp/bin/qemu-img && chmod +x /tmp/bin/qemu-img
      ruby -r ${library}/../check/host_repair -e 'print Check::HostRepair::SCRIPT' >/tmp/repair
      printf '__END__\\n{"merge":[["0/42"]]}' >>/tmp/repair
      PATH=/tmp/bin:$PATH ruby --disable=gems - </tmp/repair
      ruby --disable=gems - </tmp/repair
      qemu-io -r -c "read -v 0 4" disk.0 | head -n 1
      ls`,
    );
    const output = stdout.replace(/`[^`]*`/, "qemu-img");
    const reason = "qemu-img printed no message";
    expect(output, stderr).to.equal(
      `{"0/42":"${reason}"}\n{}\n00000000:  41 41 41 41  AAAA\ndisk.0\ntmp\n`,
    );
  });
});
