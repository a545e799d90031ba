import { expect } from "chai";
import { BackupScripts, succeeded } from "../../support/backupScripts";
import { lockedStore } from "../../support/lockedStore";
import { description } from "../../support/savedDisks";
import { VmBackupRole } from "../../support/vmBackupRole";

const password = "a-password-of-the-repository";
/** Seconds for a command, on a machine with much else to do. */
const patience = 240;
const monday = 1_700_000_000;

describe("Copies of virtual machines' backups", function () {
  this.timeout(600_000);
  const store = lockedStore(["weed", "minio"]);
  const scripts = new BackupScripts();
  const role = new VmBackupRole();
  const restic = { restic: 'exec /usr/bin/restic "$@"' };

  const settings = () => ({
    password,
    days: 30,
    locked: true,
    first: { s3: store().bucket("first") },
    copy: { s3: store().bucket("copies", "machines") },
  });

  /** Copies as a Job does that has asked OpenNebula for its backups. */
  const copy = (backups: string) =>
    scripts.run(
      `mkdir -p /etc/opennebula/copy /tmp/job
      printf %s "$SETTINGS" >/etc/opennebula/copy/settings.json
      echo 'front_end() { printf %s "$BACKUPS"; }' >>"$LIBRARY/runtime/front-end.sh"
      TMPDIR=/tmp/job ROLE=vm-backup-copy bash "$LIBRARY/roles/vm-backup-copy"`,
      { SETTINGS: JSON.stringify(settings()), BACKUPS: backups },
      patience,
    );

  /** Backs up a machine with one disk as a hypervisor does, and answers with the ID that OpenNebula keeps. */
  const backUp = async (machine: string, disk: string): Promise<string> => {
    const { endpoint, accessKeyId, secretAccessKey } = store().bucket("first");
    const saved = await scripts.run(
      `folder=/tmp/datastores/0/${machine}/backup
      mkdir -p "$folder" && cd "$folder"
      printf %s '${disk}' >disk.0.0
      printf %s "$DESCRIPTION" | base64 >vm.xml
      export RESTIC_REPOSITORY=s3:${endpoint}/first/job_100 RESTIC_PASSWORD=${password}
      export AWS_ACCESS_KEY_ID=${accessKeyId} AWS_SECRET_ACCESS_KEY=${secretAccessKey}
      restic --quiet cat config >/dev/null 2>&1 || restic --quiet init
      restic --json backup --tag one-${machine} "$folder"/disk.* "$folder"/vm.xml | tail -n 1 | jq -r .snapshot_id`,
      { DESCRIPTION: description.replace("<ID>42", `<ID>${machine}`) },
    );
    return succeeded(saved).trim().slice(0, 8);
  };

  it("bring back each machine after everything was deleted that a hypervisor can delete", async () => {
    await role.task("settings");
    const disks = { "42": "disk of web", "43": "disk of db" };
    for (const [machine, disk] of Object.entries(disks)) {
      role.cloud.run(machine, disk.slice(8), { state: "6" });
      role.cloud.addBackup(machine, monday);
      const image = [...role.cloud.images.values()].at(-1);
      if (image) image.fields["SOURCE"] = await backUp(machine, disk);
    }
    succeeded(await copy(succeeded(await role.task("saved"))));

    const emptied = await scripts.run(
      `ruby -r "$LIBRARY/restic/bucket.rb" -r json -e '
        bucket = Restic::Bucket.new(JSON.parse(ENV.fetch("PLACE")))
        bucket.versions.each { |one| bucket.client.delete_object(bucket: "first", key: one.key, version_id: one.id) }
        puts bucket.versions.size'`,
      { PLACE: JSON.stringify(settings().first.s3) },
    );
    expect(succeeded(emptied)).to.equal("0\n");
    role.cloud.images.clear();
    const silence = await copy(succeeded(await role.task("saved")));
    expect(silence.stderr).to.contain("OpenNebula knows no backup any more, and the copy has 2");

    for (const [machine, disk] of Object.entries(disks)) {
      const back = await role.task(`restore ${machine} --from-copy`, settings(), restic);
      expect(succeeded(back)).to.contain("it runs");
      expect(role.cloud.fetched[`${disk.slice(8)}-disk-0`]).to.equal(disk);
    }
  });
});
