import { expect } from "chai";
import { Library } from "../../support/library";
import { needNokogiri } from "../../support/ruby";
import { skipWithout } from "../../support/skip";

const library = "/usr/local/lib/opennebula-kubernetes/vm-backup";
const folder = "/var/lib/one/datastores/0/42";

/** Stand-ins for SSH, which runs the command here, and for libvirt, whose disks are in a file. */
const commands = `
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

describe("Disks that a backup hasn't merged", () => {
  const scripts = Library.forChapter("ruby");
  needNokogiri(scripts);

  /** Prints the reasons against backups of these machines, the files that are left, and what libvirt was told. */
  async function merged(
    text: string,
    variables: Readonly<Record<string, string>> = {},
  ): Promise<string> {
    const { stdout, stderr } = await scripts.script(
      `${commands}
      touch /tmp/calls
      ${text}
      # QEMU, as far as anybody sees it.
      ruby -e 'sleep 30' -- -name guest=one-42 &
      ruby -r ${library}/overlays.rb -r ${library}/machine.rb -r nokogiri -e '
        # OpenNebula has the machines as they were listed.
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

  const left = `mkdir -p ${folder}/tmp && touch ${folder}/disk.0 ${folder}/disk.1 && echo new >${folder}/tmp/overlay_0.qcow2 && echo new >${folder}/tmp/overlay_1.qcow2
    echo "vda ${folder}/disk.0" >/tmp/disks-one-42`;
  const writing = `${left}; echo "vdb ${folder}/tmp/overlay_1.qcow2" >>/tmp/disks-one-42`;

  it("are merged before the next backup deletes what they lack", async () => {
    const place = scripts.path(folder);
    expect(await merged(writing)).to.equal(
      // Nobody knows whether OpenNebula has merged this one.
      "./datastores/0/42/unmerged-TIME/overlay_0.qcow2\n" +
        `blockcommit one-42 vdb --base ${place}/disk.1 --active --pivot --keep-relative\n` +
        "snapshot-delete one-42 one-42-backup --metadata\n",
    );
  });

  it("keep their machine from being backed up while the host can't merge them", async () => {
    const told = await merged(writing, { DENIED: "yes" });
    expect(told).to.match(/^42: kvm1 can't merge its disks after an earlier backup, .* let it run/);
    expect(told).to.contain("/tmp/overlay_1.qcow2\n").and.not.contain("snapshot-delete");
  });

  it("stay for people where the machine was started again without them", async () => {
    const told = await merged(left);
    expect(told).to.match(/^42: its disks lack what it wrote .*\/42\/unmerged-\d+ on kvm1\n/);
    expect(told).to.contain("./datastores/0/42/unmerged-TIME/overlay_1.qcow2");
  });

  it("keep a machine that is off from being backed up until somebody has them merged", async () => {
    const told = await merged(left, { STATE: "8" });
    expect(told).to.match(
      /^42: its disks on kvm1 lack .* `npx opennebula-kubernetes check --repair`/,
    );
    expect(told).to.contain("./datastores/0/42/tmp/overlay_1.qcow2");
  });

  it("don't exist on simulated hypervisors, which nobody can log in to", async () => {
    const simulated = "echo machine_driver >/etc/one/oned.conf; echo exit 255 >/tmp/bin/ssh";
    expect(await merged(simulated)).to.equal("");
  });

  it("aren't made where AppArmor would forbid to merge more than one", async () => {
    for (const LIBVIRT of ["9.0.0", "12.0.0"]) {
      expect(await merged("", { LIBVIRT })).to.match(
        /^42: AppArmor on kvm1 would forbid to merge its disks after the backup; set [^\n]*\n$/,
      );
    }
    expect(await merged("", { LIBVIRT: "12.10.0" })).to.equal("");
    expect(await merged("", { LIBVIRT: "9.0.0", DRIVER: "none" })).to.equal("");
  });
});

describe("A merge of disks that was killed", () => {
  const scripts = Library.forChapter("ruby");
  skipWithout("qemu-img", "qemu-io");

  it("goes on, though the disk is newer than what is missing in it", async () => {
    const { stdout, stderr } = await scripts.script(
      `mkdir -p ${folder}/tmp /tmp/bin && cd ${folder}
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
    const said = stdout.replace(/`[^`]*`/, "qemu-img");
    const reason = "qemu-img gives no reason";
    expect(said, stderr).to.equal(
      `{"0/42":"${reason}"}\n{}\n00000000:  41 41 41 41  AAAA\ndisk.0\ntmp\n`,
    );
  });
});
