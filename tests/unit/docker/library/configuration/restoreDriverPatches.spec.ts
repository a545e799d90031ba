import { expect } from "chai";
import { patchFile } from "../../../../support/scripts/patches";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("OpenNebula's patched restore drivers", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  it("detect an unreadable backup before replacing a disk", async () => {
    const { stdout, stderr } = await scripts.script(`
      mkdir -p remotes/tm/{ssh,local,shared}
      printf '%s\\n' '#!/usr/bin/env ruby' 'IO.popen("bash -s", "w") { |bash| bash.puts "false | cat" }' \\
        'puts $?.success? ? "replaces the disk" : "stops"' >remotes/tm/ssh/restore
      ln -s ../ssh/restore remotes/tm/local/restore
      printf '%s\\n' '#!/bin/bash' 'echo unsupported' >remotes/tm/shared/restore
      ruby remotes/tm/ssh/restore
      ${patchFile("remotes/tm/{ssh,shared}/restore", "restore-pipefail")}
      ruby remotes/tm/local/restore
      bash remotes/tm/shared/restore`);
    expect(stderr).to.equal("");
    expect(stdout).to.equal("replaces the disk\nstops\nunsupported\n");
  });

  it("restore each disk in its own format, and preserve snapshot links", async () => {
    const driver = `#!/usr/bin/env ruby
      # The second disk has no image, so the VM's owner controls its format.
      formats = ['raw', '$(touch disk.run)'].each_with_index.to_h { |text, id| ["/VM/TEMPLATE/DISK[DISK_ID='#{id}']/DRIVER", text] }
      action = Struct.new(:vm).new(formats)
      rhost, rdir = 'kvm1', Dir.pwd
      2.times do |id|
        path = "#{rdir}/disk.#{id}.backup"
        download = <<~EOS
          printf saved | \\
            ssh #{rhost} dd of=#{rdir}/disk.#{id}.backup bs=64k conv=sparse
        EOS
        restore = <<~EOS
          [ -d #{rdir}/disk.#{id}.snap ] && rm -rf #{rdir}/disk.#{id}.snap
          mv #{path} #{rdir}/disk.#{id}
        EOS
        [download, restore].each { |script| IO.popen('bash -s', 'w') { |bash| bash.puts script } }
      end`;
    const { stdout, stderr } = await scripts.script(
      `mkdir -p remotes/tm/ssh
      printf '%s\n' "$DRIVER" >remotes/tm/ssh/restore
      ssh() { shift && bash -c "$*" 2>/dev/null; }
      qemu-img() { sed 's/^/raw and /' "$6" >"$7"; }
      export -f ssh qemu-img
      restore() {
        rm -rf disk.* && mkdir disk.1.snap && touch disk.0 disk.1.snap/3 && ln -s disk.1.snap/3 disk.1
        ruby remotes/tm/ssh/restore
        echo "$(<disk.0), $(<disk.1), $(readlink disk.1 || echo "no link")"
      }
      restore
      ${patchFile("remotes/tm/ssh/restore", "restore-raw-format", "restore-snapshot-link")}
      restore
      ls -d disk.*`,
      "",
      { DRIVER: driver },
    );
    expect(stderr).to.equal("");
    expect(stdout.split("\n")).to.deep.equal([
      "saved, saved, no link",
      "raw and saved, saved, disk.1.snap/0",
      ...["disk.0", "disk.1", "disk.1.snap", ""],
    ]);
  });

  it("don't execute text that the VM's owner controls", async () => {
    const driver = `driver_action = "<NAME>Bob's '; touch $HOME/run; echo '</NAME>"
      system('bash', '-c', "echo '#{driver_action}' | cat")`;
    const { stdout } = await scripts.script(
      `mkdir -p remotes/tm/lib
      printf '%s\n' "$DRIVER" >remotes/tm/lib/datastore.rb
      ${patchFile("remotes/tm/lib/datastore.rb", "quote-vm-description")}
      ruby remotes/tm/lib/datastore.rb
      ls $HOME/run 2>/dev/null || true`,
      "",
      { DRIVER: driver },
    );
    expect(stdout).to.equal("<NAME>Bob's '; touch $HOME/run; echo '</NAME>\n");
  });

  it("mask passwords in the log", async () => {
    const driver = `script = "export RESTIC_PASSWORD='a<b]'; <RESTIC_PASSWORD><![CDATA[a<b]]]></RESTIC_PASSWORD> <A>b</A>"
      err = nil || "Command failed:\\n#{script}"
      puts err`;
    const { stdout } = await scripts.script(
      `mkdir -p remotes/tm/lib
      printf '%s\n' "$DRIVER" >remotes/tm/lib/tm_action.rb
      ${patchFile("remotes/tm/lib/tm_action.rb", "mask-backup-passwords")}
      ruby remotes/tm/lib/tm_action.rb`,
      "",
      { DRIVER: driver },
    );
    expect(stdout).to.equal(
      "Command failed:\nexport RESTIC_PASSWORD='***'; <RESTIC_PASSWORD>***</RESTIC_PASSWORD> <A>b</A>\n",
    );
  });

  for (const [version, conversion] of [
    ["7.0", "sparse"],
    ["7.2 and 7.4", "sparse,fsync"],
  ] as const) {
    it(`overwrite newer data on an LVM volume and write no partial backup in OpenNebula ${version}`, async () => {
      const driver = `puts <<~EOS
      qemu-img convert -m 4 -O raw 'saved' 'saved.raw'
      dd if='saved.raw' of='volume' bs=64k conv=${conversion}
    EOS`;
      const { stdout, stderr } = await scripts.script(
        `mkdir -p remotes/tm/lib
      printf '%s\\n' "$DRIVER" >remotes/tm/lib/lvm.rb
      dd() { command dd "$@" conv=notrunc 2>/dev/null; }
      qemu-img() { head -c 100000 /dev/zero >saved.raw && [[ $BACKUP == whole ]]; }
      export -f dd qemu-img
      restore() {
        echo "written since" >volume
        ruby remotes/tm/lib/lvm.rb | BACKUP=$1 bash || echo stops
        grep -aq since volume && echo "has newer data" || echo "is as saved"
      }
      restore whole
      ${patchFile("remotes/tm/lib/lvm.rb", "lvm-stop-on-error", "lvm-write-zeros")}
      restore whole
      restore half`,
        "",
        { DRIVER: driver },
      );
      expect(stderr).to.equal("");
      expect(stdout).to.equal("has newer data\nis as saved\nstops\nhas newer data\n");
    });
  }

  it("upload a Ceph disk from the image volume through a host that responds", async () => {
    const driver = `#!/usr/bin/env ruby
      require 'securerandom'
      ceph_ds = Struct.new(:bridge_list, :pick_bridge).new(%w[kvm1 kvm2], 'kvm1')
      upload = {
        :br => ceph_ds.pick_bridge,
      }
      puts upload[:br], <<~EOS
        tmpdir="$(mktemp -dt disk0.XXXX)"
      EOS`;
    const { stdout } = await scripts.script(
      `mkdir -p remotes/tm/ceph programs
      printf '%s\\n' "$DRIVER" >remotes/tm/ceph/restore
      printf '%s\\n' '#!/bin/sh' '[ "$2" = "$LIVE_HOST" ]' >programs/ssh && chmod +x programs/ssh
      ${patchFile("remotes/tm/ceph/restore", "ceph-restore-directory", "ceph-restore-host")}
      for host in kvm3 kvm2 none; do PATH=$PWD/programs:$PATH LIVE_HOST=$host ruby remotes/tm/ceph/restore kvm3:/vm; done`,
      "",
      { DRIVER: driver },
    );
    expect(stdout.match(/^kvm\d$/gm)).to.deep.equal(["kvm3", "kvm2", "kvm1"]);
    expect(stdout).to.match(/^tmpdir=\S*\/var\/lib\/one\/datastores\/vm-backup\/[\da-f-]{36};/m);
  });

  it("stop if a backup in Ceph's native format can't be imported", async () => {
    const driver = `#!/usr/bin/env ruby
      puts <<~EOS
        tmpdir=.
        true && if true; then
            cd $tmpdir
            for increment in $IMPORTS; do $increment; done
            cd - >/dev/null
        fi
      EOS`;
    const { stdout } = await scripts.script(
      `mkdir -p remotes/tm/ceph
      printf '%s\\n' "$DRIVER" >remotes/tm/ceph/restore
      restore() { ruby remotes/tm/ceph/restore | IMPORTS=$1 bash && echo "replaces the disk" || echo stops; }
      restore "false true"
      ${patchFile("remotes/tm/ceph/restore", "ceph-stop-on-import-error")}
      restore "false true"
      restore "true true"`,
      "",
      { DRIVER: driver },
    );
    expect(stdout).to.equal("replaces the disk\nstops\nreplaces the disk\n");
  });

  it("fail an incremental Ceph backup whose export fails", async () => {
    const driver = `LocalCommand = Class.new { def self.run(code) = Struct.new(:code, :stderr).new(code, 'no space') }
      command, diff_cmd = ARGV.map(&:to_i)
      LocalCommand.run(command)
      LocalCommand.run(diff_cmd)`;
    const { stdout } = await scripts.script(
      `mkdir -p remotes/tm/lib
      printf '%s\\n' "$DRIVER" >remotes/tm/lib/backup_rbd.rb
      ${patchFile("remotes/tm/lib/backup_rbd.rb", "ceph-stop-on-export-error")}
      for codes in '0 0' '1 0' '0 1'; do ruby remotes/tm/lib/backup_rbd.rb $codes 2>/dev/null && echo stored || echo failed; done`,
      "",
      { DRIVER: driver },
    );
    expect(stdout).to.equal("stored\nfailed\nfailed\n");
  });
});
