import { setTimeout } from "node:timers/promises";
import { expect } from "chai";
import { BackupScripts, expectSuccess } from "../../../support/backups/backupScripts";
import { useObjectLockStore } from "../../../support/backups/objectLockStore";
import { readFixture } from "../../../support/projectFiles";

const scripts = new BackupScripts();

describe("backup replication to a bucket with Object Lock", function () {
  this.timeout(600_000);
  const store = useObjectLockStore(["minio", "weed"]);

  /** Runs `backup-copy` as its Job does. `settings` overrides the default settings. */
  const replicate = (settings: object = {}, variables?: Record<string, string>) => {
    const merged = {
      password: "a-password-of-the-repository",
      host: "clouds/one",
      days: 30,
      locked: true,
      first: { folder: scripts.repository },
      copy: { s3: store().bucket("copies", "one") },
      ...settings,
    };
    return scripts.run(
      `mkdir -p /etc/opennebula/copy /tmp/job
      printf %s "$SETTINGS" >/etc/opennebula/copy/settings.json
      TMPDIR=/tmp/job ROLE=backup-copy bash "$LIBRARY/roles/backup-copy"`,
      { SETTINGS: JSON.stringify(merged), ...variables },
      240,
    );
  };

  /** Runs Ruby code with `bucket` and `s3` bound to the secondary repository's bucket. */
  const runWithBucket = (code: string) =>
    scripts.run(
      `ruby -r "$LIBRARY/restic/bucket.rb" -r json -e '
        bucket = Restic::Bucket.new(JSON.parse(ENV.fetch("PLACE")))
        s3 = bucket.client
        ${code}'`,
      { PLACE: JSON.stringify(store().bucket("copies", "one")) },
    );

  it("rejects a bucket without Object Lock, with a hint", async () => {
    expectSuccess(await runWithBucket('s3.create_bucket(bucket: "open")'));
    const open = { s3: store().bucket("open") };
    const { code, stderr } = await replicate({ copy: open }, { OPENNEBULA_TASK: "check" });
    expect(code).to.equal(1);
    expect(stderr).to.contain("the bucket open has no Object Lock").and.contain("`locked: false`");
  });

  it("follows a password rotation, and revokes the previous password", async () => {
    const s3 = store().bucket("copies", "three");
    const [check, password] = [{ OPENNEBULA_TASK: "check" }, "another-password"];
    const former = "a-password-of-the-repository";
    expectSuccess(await replicate({ copy: { s3 } }, check));
    expectSuccess(await replicate({ copy: { s3 }, password, former }, check));
    expectSuccess(await replicate({ copy: { s3 }, password }, check));
    const rejected = await replicate({ copy: { s3 } }, check);
    expect(rejected.stderr).to.contain("copies/three has a different password");
  });

  it("prevents deletion, and restores the state from before a deletion attempt", async () => {
    expectSuccess(await scripts.runEntrypoint("backup"));
    for (const days of [30, 20]) {
      const result = expectSuccess(await replicate({ days }));
      const lockedUntil = Date.parse(/"lockedUntil":"([^"]+)"/.exec(result)?.[1] ?? "");
      expect((lockedUntil - Date.now()) / 86_400_000).to.be.within(days - 0.1, days + 0.1);
    }
    const time = new Date(Date.now() + 1000).toISOString().replace(/\.\d+/, "");
    await setTimeout(2000);
    const protectedPrefixes = await runWithBucket(`
      left = bucket.versions.reject(&:marker).select do |one|
        s3.delete_object(bucket: "copies", key: one.key, version_id: one.id) && false
      rescue Aws::S3::Errors::AccessDenied, Aws::S3::Errors::InvalidRequest
        true
      end
      left.each { |one| s3.delete_object(bucket: "copies", key: one.key) }
      puts left.map { |one| one.key[/one.(\\w+)/, 1] }.uniq.sort.join(" ")`);
    expect(expectSuccess(protectedPrefixes)).to.equal("config data index keys snapshots\n");

    const { accessKeyId, secretAccessKey } = store().bucket("copies");
    scripts.writeSecret("access-key-id", accessKeyId);
    scripts.writeSecret("secret-access-key", secretAccessKey);
    const secondary = { OPENNEBULA_BACKUP_REPOSITORY: `s3:${store().endpoint}/copies/one` };
    const current = await scripts.restore({ ...secondary, OPENNEBULA_REACH_SECONDS: "5" });
    expect(current.code).to.equal(1);
    const asOf = await scripts.restore({ ...secondary, OPENNEBULA_RESTORE_AS_OF: time });
    expect(expectSuccess(asOf)).to.equal("oneadmin:secret\n");
  });

  it("fails if the primary repository has no backup", async () => {
    const s3 = store().bucket("copies", "two");
    const { code, stderr } = await replicate({ host: "clouds/two", copy: { s3 } });
    expect(code).to.equal(1);
    expect(stderr).to.contain("the primary repository has no backup of clouds/two");
  });

  it("reports deleted files", async () => {
    const { code, stderr } = await replicate();
    expect(code).to.equal(1);
    expect(stderr).to.match(/\d+ files of the secondary repository in .* were deleted or modified/);
  });

  it("locks backups for the configured days despite object store outages, and eventually deletes them", async () => {
    const seed = String(Math.floor(Math.random() * 1_000_000));
    const variables = { TEXT: readFixture("locked-bucket.rb"), SEED: seed, DAYS: "160" };
    const { stdout, stderr } = await scripts.run('ruby -e "$TEXT"', variables);
    expect(stdout, `seed ${seed}: ${stderr}`).to.match(/^\d{1,3} true\n$/);
  });
});
