import type { RunningContainer } from "../../../image/support/runningContainer";
import { tryDocker } from "../../../support/image/docker";
import { type AppArmorHost, hostAddress } from "./appArmorHost";

const library = "/usr/local/lib/opennebula-kubernetes";
const datastores = "/var/lib/one/datastores";
const [imageDatastore, systemDatastore, backupDatastore] = [100, 101, 102];

/** OpenNebula's STATE and LCM_STATE of a VM. */
const states = { running: "3/3", off: "8/0" };

/** rsync runs this script on the backup server, after the backup has created its overlays and before it merges them. */
const backupHook = "/var/lib/one/during-backup";

/** A real oned whose drivers run VMs on the host, and back them up with rsync. */
export class BackupCloud {
  constructor(
    private readonly oned: RunningContainer,
    private readonly host: AppArmorHost,
  ) {}

  /** Registers the host, and creates the datastores and the images "boot", "data" and "raw". */
  async populate(): Promise<void> {
    await this.run(`
      sed -i '1i ConnectTimeout 300' ~/.ssh/config
      # The host has no monitoring driver, because OpenNebula's probes would use all of the emulated CPU.
      onehost create ${hostAddress} --im none --vm kvm
      rsync -aL /var/lib/one/remotes/ ${hostAddress}:/var/tmp/one
      create() { printf '%s\\n' "$@" | onedatastore create; }
      create NAME=nfs-images TYPE=IMAGE_DS DS_MAD=fs TM_MAD=shared
      create NAME=nfs-disks TYPE=SYSTEM_DS TM_MAD=shared
      create NAME=backups TYPE=BACKUP_DS DS_MAD=rsync TM_MAD=- RSYNC_HOST=${hostAddress} RSYNC_USER=oneadmin \\
        DATASTORE_CAPACITY_CHECK=NO 'RSYNC_ARGS="-aS --rsync-path=${backupHook}"'
      cd /var/tmp
      # This boot sector halts the CPU. The tests write to the disks through QEMU's monitor.
      { printf '\\xfa\\xf4\\xeb\\xfd'; head -c 506 /dev/zero; printf '\\x55\\xaa'; } >raw
      truncate -s 8M raw
      qemu-img convert -O qcow2 raw boot
      cp boot data
      for image in boot data raw; do
        oneimage create -d ${imageDatastore} --name $image --path $PWD/$image --prefix vd --no_check_capacity
      done
      timeout 300 bash -c 'until [[ $(oneimage list --no-header -l STAT | grep -c rdy) == 3 ]]; do sleep 3; done'
      # This copy replaces the NFS mount that a real front-end has.
      rsync -a ${datastores}/${imageDatastore}/ ${hostAddress}:${datastores}/${imageDatastore}`);
  }

  /** Starts a VM with the image "boot" and a second disk, and returns the VM's ID. */
  async startVm(secondImage: string): Promise<number> {
    const output = await this.run(`printf '%s\\n' CPU=1 MEMORY=32 'DISK=[IMAGE=boot]' \\
      'DISK=[IMAGE=${secondImage}]' 'OS=[ARCH=x86_64,MACHINE=pc]' 'FEATURES=[GUEST_AGENT=no]' \\
      'GRAPHICS=[TYPE=vnc,LISTEN=127.0.0.1]' | onevm create --hold`);
    const id = Number(/\d+/.exec(output)?.[0]);
    await this.change(id, `deploy ${id} ${hostAddress} ${systemDatastore}`);
    return id;
  }

  /** Runs `onevm` with these arguments, and waits until the VM is in a state. Throws if OpenNebula reports an error. */
  async change(id: number, args: string, state: keyof typeof states = "running"): Promise<void> {
    await this.run(`onevm ${args}`);
    const error = await this.runRuby(`loop do
      vm = cloud.show('vm', ${id})
      break puts vm.at_xpath('USER_TEMPLATE/ERROR').text if vm.at_xpath('USER_TEMPLATE/ERROR')
      break if %w[STATE LCM_STATE].map { |name| vm.at_xpath(name).text }.join('/') == '${states[state]}'
      sleep 2
    end`);
    if (error === "") return;
    const log = (await this.oned.log()).split("\n").slice(-60).join("\n");
    throw new Error(`onevm ${args} failed: ${error}\n${log}`);
  }

  /**
   * Backs up a VM, which writes a block to each disk in the middle of the backup. A screenshot then makes libvirt rewrite
   * the VM's AppArmor profile, with a deny rule for each disk below an overlay. libvirt also tries that after merging
   * the first disk, but version 9.0 fails to.
   */
  async backUp(id: number, block: number): Promise<void> {
    const screenshot = `virsh -c qemu:///system screenshot one-${id} /tmp/screenshot`;
    const hook = `#!/bin/bash -e\n{ ${buildWriteScript(id, block)}; ${screenshot}; } </dev/null >&2\nexec rsync "$@"`;
    await this.host.run(`cat >${backupHook} <<'HOOK'\n${hook}\nHOOK\nchmod 0755 ${backupHook}`);
    await this.change(id, `backup ${id} -d ${backupDatastore}`);
  }

  /** Runs the merge that precedes and follows each nightly backup. Returns why the VM can't be backed up, or "". */
  mergeOverlays(id: number): Promise<string> {
    return this.runRuby(`vm = VmBackup::Machine.new(cloud.show('vm', ${id}), cloud)
      puts VmBackup::Overlays.merge([vm]).values`);
  }

  /** Asks the host as host enrollment does. Returns the warning, or null. */
  async probeConfinement(): Promise<unknown> {
    const output = await this.runRuby(`probe = Enrolment::Confinement
      out = Command.must('ssh', '${hostAddress}', probe::PROBE).out
      puts JSON.generate(probe.find_gap(out))`);
    return JSON.parse(output);
  }

  /** Makes the VM's QEMU process write a block to both disks. */
  async write(id: number, block: number): Promise<void> {
    await this.host.run(buildWriteScript(id, block));
  }

  /** Lists the blocks that each disk of a powered-off VM contains. */
  readDisks(id: number): Promise<number[][]> {
    return this.listBlocks(`${datastores}/${systemDatastore}/${id}/disk.[01]`);
  }

  /** Lists the blocks that each disk file of the VM's latest backup contains. */
  readLatestBackup(id: number): Promise<number[][]> {
    const latest = `$(ls -td ${datastores}/${backupDatastore}/${id}/* | sed -n 1p)`;
    return this.listBlocks(`${latest}/disk.[01].0`);
  }

  /** Runs a Bash script in oned's container, and returns its output. */
  async run(script: string): Promise<string> {
    const bash = ["exec", "-i", this.oned.container, "bash", "-eo", "pipefail", "-c", script];
    const { code, stdout, stderr } = await tryDocker(bash, "", 1800);
    if (code !== 0) throw new Error(`${script}\n${stdout}\n${stderr}`);
    return stdout.trim();
  }

  private runRuby(code: string): Promise<string> {
    const files = ["vm-backup/machine", "vm-backup/overlays", "enrolment/confinement"];
    return this.run(`ruby ${files.map((file) => `-r ${library}/${file}`).join(" ")} <<'RUBY'
      cloud = Cloud.new(Oned.new(port: 2633))\n${code}\nRUBY`);
  }

  private async listBlocks(files: string): Promise<number[][]> {
    const blocks = Array.from({ length: 20 }, (_, index) => index + 1);
    const reads = blocks.map((block) => `-c 'read -v ${block * blockSize} 1'`).join(" ");
    const script = `for file in ${files}; do qemu-io -r ${reads} $file; echo END; done`;
    const outputs = (await this.host.run(script, "oneadmin")).split("END").slice(0, -1);
    return outputs.map((output) =>
      [...output.matchAll(/^\w{8}: +(\w\w)/gm)]
        .map(([, byte = ""]) => Number.parseInt(byte, 16))
        .filter((byte) => byte !== 0),
    );
  }
}

const blockSize = 65_536;

/** Returns a command that fills the block with this number, on both disks of a VM, with that number. */
function buildWriteScript(id: number, block: number): string {
  const commands = [0, 1].map((disk) => {
    const write = `write -f -P ${block} ${block * blockSize} ${blockSize}`;
    return `qemu-monitor-command one-${id} --hmp 'qemu-io -d /machine/peripheral/virtio-disk${disk}/virtio-backend \\"${write}\\"'`;
  });
  return `virsh -c qemu:///system "${commands.join("; ")}"`;
}
