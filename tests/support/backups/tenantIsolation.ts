import { expect } from "chai";
import { imageLibraryDir } from "../scripts/fakeCloudScripts";
import { useTempDir } from "../util/tempDir";
import { HostileTenantCloud } from "./hostileTenantCloud";
import { s3BackupSettings, VmBackupHarness } from "./vmBackupHarness";

const play = "tenants.rb";

/** A fake restic whose snapshots each contain a VM with one disk. The VMs' XML files are in $DESCRIPTIONS. */
const restic = `case "$* " in
*" ls "*) for word; do [ ! -e "$DESCRIPTIONS/$word" ] || length=$(base64 -w 0 "$DESCRIPTIONS/$word" | wc -c); done
  for each in vm.xml:$length disk.0.0:4; do echo "{\\"type\\": \\"file\\", \\"path\\": \\"/0/backup/\${each%:*}\\", \\"size\\": \${each#*:}}"; done ;;
*" dump "*vm.xml*) for word; do [ ! -e "$DESCRIPTIONS/$word" ] || base64 -w 0 "$DESCRIPTIONS/$word"; done ;;
*" dump "*) printf %s disk ;;
*" snapshots "*) echo "[]" ;;
*) echo "{\\"total_size\\": 1}" ;;
esac`;

/** Runs every operation that touches tenants' objects against a `HostileTenantCloud`. */
export class TenantIsolationCheck {
  private readonly harness = new VmBackupHarness();
  private readonly directory = useTempDir();

  /**
   * Runs backup, restore test, `restoreCount` restores and patching, and returns the violations of tenant isolation.
   */
  async findViolations(seed: number, tenantCount: number, restoreCount: number): Promise<string[]> {
    const cloud = new HostileTenantCloud(seed, tenantCount);
    this.harness.cloud = cloud;
    for (const [snapshot, text] of cloud.descriptions) this.directory.write(snapshot, text);
    const before = snapshotTenantObjects(cloud);
    await this.runTask(cloud, "run 1");
    if (cloud.countBackedUpVms() < tenantCount) {
      cloud.wrongs.push(`only ${cloud.countBackedUpVms()} VMs were backed up`);
    }
    await this.runTask(cloud, "trial 60");
    for (let user = 10; user < 10 + restoreCount; user++) {
      cloud.restored = user;
      await this.runTask(cloud, `restore ${cloud.getVmId(user)}`);
      cloud.restored = undefined;
    }
    await this.startPatchTestVm();
    const after = snapshotTenantObjects(cloud);
    const changed = Object.keys(before).filter((name) => before[name] !== after[name]);
    return [...cloud.wrongs, ...changed.map((name) => `${name} has changed`)];
  }

  private async runTask(cloud: HostileTenantCloud, args: string): Promise<void> {
    const commands = { restic, ssh: "echo its guest agent" };
    const options = { variables: { DESCRIPTIONS: this.directory.path }, play };
    const { code, stdout, stderr } = await this.harness.runTask(
      args,
      s3BackupSettings,
      commands,
      options,
    );
    // A failed step would pass the isolation checks without testing anything.
    if (code !== 0) cloud.wrongs.push(`${args} failed: ${(stderr + stdout).slice(0, 600)}`);
  }

  /** Starts the test VM that follows the patching of a host. */
  private async startPatchTestVm(): Promise<void> {
    const { stdout, stderr } = await this.harness.runScript(
      `played -r ${imageLibraryDir}/maintenance/patches.rb -e '
        def Command.must(*) = nil
        patches = Maintenance::Patches.new(nil, 1, Cloud.new(Oned.new(port: 2633)))
        patches.send(:try_machine, Struct.new(:id, :name).new(0, "kvm1"))'`,
      { play },
    );
    expect(stdout, stderr).to.equal("kvm1: the test VM is running\n");
  }
}

/** Serializes the tenants' objects, except for the VM lists of their backup jobs. */
function snapshotTenantObjects(cloud: HostileTenantCloud): Record<string, string> {
  const { images, networks, templates, jobs, vms } = cloud;
  const found = Object.entries({ images, networks, templates, jobs, machines: vms }).flatMap(
    ([kind, pool]) =>
      [...pool].flatMap(([id, { fields, template, notes }]) =>
        Number(fields["UID"]) >= 10
          ? [[`${kind} ${id}`, JSON.stringify([fields, template, notes])] as const]
          : [],
      ),
  );
  return Object.fromEntries(found);
}
