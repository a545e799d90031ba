import { expect } from "chai";
import { BackupScripts, expectSuccess } from "../../../support/backups/backupScripts";
import { sampleVmXml } from "../../../support/backups/fakeRestic";
import { useObjectLockStore } from "../../../support/backups/objectLockStore";
import { VmBackupHarness } from "../../../support/backups/vmBackupHarness";
import { deriveVmPassword } from "../../../support/backups/vmPassword";

const password = "a-password-of-the-repository";
/** Timeout of a command, allowing for a busy test host. */
const timeoutSeconds = 240;
const backupTime = 1_700_000_000;

describe("VM backup replication", function () {
  this.timeout(600_000);
  const store = useObjectLockStore(["weed", "minio"]);
  const scripts = new BackupScripts();
  const vmBackup = new VmBackupHarness();
  const restic = { restic: 'exec /usr/bin/restic "$@"' };

  const buildSettings = () => ({
    password,
    days: 30,
    locked: true,
    first: { s3: store().bucket("first") },
    copy: { s3: store().bucket("copies", "machines") },
  });

  /** Runs `vm-backup-copy` as its Job does, with `backups` as the list that OpenNebula returns. */
  const replicate = (backups: string) =>
    scripts.run(
      `mkdir -p /etc/opennebula/copy /tmp/job
      printf %s "$SETTINGS" >/etc/opennebula/copy/settings.json
      echo 'run_in_front_end() { printf %s "$BACKUPS"; }' >>"$LIBRARY/runtime/front-end.sh"
      TMPDIR=/tmp/job ROLE=vm-backup-copy bash "$LIBRARY/roles/vm-backup-copy"`,
      { SETTINGS: JSON.stringify(buildSettings()), BACKUPS: backups },
      timeoutSeconds,
    );

  /** Backs up a VM with one disk as a hypervisor does, and returns the snapshot ID that OpenNebula stores. */
  const backUp = async (vmId: string, disk: string): Promise<string> => {
    const { endpoint, accessKeyId, secretAccessKey } = store().bucket("first");
    const saved = await scripts.run(
      `folder=/tmp/datastores/0/${vmId}/backup
      mkdir -p "$folder" && cd "$folder"
      printf %s '${disk}' >disk.0.0
      printf %s "$DESCRIPTION" | base64 >vm.xml
      export RESTIC_REPOSITORY=s3:${endpoint}/first/job_100 RESTIC_PASSWORD=${deriveVmPassword(password)}
      export AWS_ACCESS_KEY_ID=${accessKeyId} AWS_SECRET_ACCESS_KEY=${secretAccessKey}
      restic --quiet cat config >/dev/null 2>&1 || restic --quiet init
      restic --json backup --tag one-${vmId} "$folder"/disk.* "$folder"/vm.xml | tail -n 1 | jq -r .snapshot_id`,
      { DESCRIPTION: sampleVmXml.replace("<ID>42", `<ID>${vmId}`) },
    );
    return expectSuccess(saved).trim().slice(0, 8);
  };

  it("restores every VM after the primary repository and the backup images were deleted", async () => {
    await vmBackup.runTask("settings");
    const disks = { "42": "disk of web", "43": "disk of db" };
    for (const [vmId, disk] of Object.entries(disks)) {
      vmBackup.cloud.addVm(vmId, disk.slice(8), { state: "6" });
      vmBackup.cloud.addBackup(vmId, backupTime);
      const image = [...vmBackup.cloud.images.values()].at(-1);
      if (image) image.fields["SOURCE"] = await backUp(vmId, disk);
    }
    expectSuccess(await replicate(expectSuccess(await vmBackup.runTask("saved"))));

    const emptied = await scripts.run(
      `ruby -r "$LIBRARY/restic/bucket.rb" -r json -e '
        bucket = Restic::Bucket.new(JSON.parse(ENV.fetch("PLACE")))
        bucket.versions.each { |one| bucket.client.delete_object(bucket: "first", key: one.key, version_id: one.id) }
        puts bucket.versions.size'`,
      { PLACE: JSON.stringify(buildSettings().first.s3) },
    );
    expect(expectSuccess(emptied)).to.equal("0\n");
    vmBackup.cloud.images.clear();
    const withoutBackups = await replicate(expectSuccess(await vmBackup.runTask("saved")));
    expect(withoutBackups.stderr).to.contain(
      "OpenNebula no longer lists any backup, but the secondary repository has 2",
    );

    for (const [vmId, disk] of Object.entries(disks)) {
      const restored = await vmBackup.runTask(
        `restore ${vmId} --from-copy`,
        buildSettings(),
        restic,
      );
      expect(expectSuccess(restored)).to.contain("the VM is running");
      expect(vmBackup.cloud.fetched[`${disk.slice(8)}-disk-0`]).to.equal(disk);
    }
  });
});
