import { setTimeout } from "node:timers/promises";
import { expect } from "chai";
import { BackupScripts, succeeded } from "../../support/backupScripts";
import { lockedStore } from "../../support/lockedStore";
import { fixture } from "../../support/projectFiles";

const scripts = new BackupScripts();

describe("Copies of backups in a bucket with Object Lock", function () {
  this.timeout(600_000);
  const store = lockedStore(["minio", "weed"]);

  /** Copies as a Job does; the settings are in the place of some of its own. */
  const copy = (settings: object = {}, variables?: Record<string, string>) => {
    const whole = {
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
      { SETTINGS: JSON.stringify(whole), ...variables },
      240,
    );
  };

  /** Runs Ruby that has the bucket with the copies. */
  const inBucket = (text: string) =>
    scripts.run(
      `ruby -r "$LIBRARY/restic/bucket.rb" -r json -e '
        bucket = Restic::Bucket.new(JSON.parse(ENV.fetch("PLACE")))
        s3 = bucket.client
        ${text}'`,
      { PLACE: JSON.stringify(store().bucket("copies", "one")) },
    );

  it("are refused in a bucket without one, with what to do", async () => {
    succeeded(await inBucket('s3.create_bucket(bucket: "open")'));
    const open = { s3: store().bucket("open") };
    const { code, stderr } = await copy({ copy: open }, { OPENNEBULA_TASK: "check" });
    expect(code).to.equal(1);
    expect(stderr).to.contain("the bucket open has no Object Lock").and.contain("`locked: false`");
  });

  it("follow a password that changes, and forget the former one", async () => {
    const s3 = store().bucket("copies", "three");
    const [check, password] = [{ OPENNEBULA_TASK: "check" }, "another-password"];
    const former = "a-password-of-the-repository";
    succeeded(await copy({ copy: { s3 } }, check));
    succeeded(await copy({ copy: { s3 }, password, former }, check));
    succeeded(await copy({ copy: { s3 }, password }, check));
    const refused = await copy({ copy: { s3 } }, check);
    expect(refused.stderr).to.contain("copies/three has another password");
  });

  it("can't be deleted by anybody, and come back after somebody has tried", async () => {
    succeeded(await scripts.role("backup"));
    for (const days of [30, 20]) {
      const result = succeeded(await copy({ days }));
      const ending = Date.parse(/"lockedUntil":"([^"]+)"/.exec(result)?.[1] ?? "");
      expect((ending - Date.now()) / 86_400_000).to.be.within(days - 0.1, days + 0.1);
    }
    const time = new Date(Date.now() + 1000).toISOString().replace(/\.\d+/, "");
    await setTimeout(2000);
    const refused = await inBucket(`
      left = bucket.versions.reject(&:marker).select do |one|
        s3.delete_object(bucket: "copies", key: one.key, version_id: one.id) && false
      rescue Aws::S3::Errors::AccessDenied, Aws::S3::Errors::InvalidRequest
        true
      end
      left.each { |one| s3.delete_object(bucket: "copies", key: one.key) }
      puts left.map { |one| one.key[/one.(\\w+)/, 1] }.uniq.sort.join(" ")`);
    expect(succeeded(refused)).to.equal("config data index keys snapshots\n");

    const { accessKeyId, secretAccessKey } = store().bucket("copies");
    scripts.write("access-key-id", accessKeyId);
    scripts.write("secret-access-key", secretAccessKey);
    const place = { OPENNEBULA_BACKUP_REPOSITORY: `s3:${store().endpoint}/copies/one` };
    const now = await scripts.restore({ ...place, OPENNEBULA_REACH_SECONDS: "5" });
    expect(now.code).to.equal(1);
    const before = await scripts.restore({ ...place, OPENNEBULA_RESTORE_AS_OF: time });
    expect(succeeded(before)).to.equal("oneadmin:secret\n");
  });

  it("say so when there is nothing more to copy", async () => {
    const s3 = store().bucket("copies", "two");
    const { code, stderr } = await copy({ host: "clouds/two", copy: { s3 } });
    expect(code).to.equal(1);
    expect(stderr).to.contain("the first repository has no backup of clouds/two");
  });

  it("say so when somebody has deleted some", async () => {
    const { code, stderr } = await copy();
    expect(code).to.equal(1);
    expect(stderr).to.match(/somebody has deleted or changed \d+ files of the copy/);
  });

  it("stay locked for the promised days, however often the store is away, and end some day", async () => {
    const seed = String(Math.floor(Math.random() * 1_000_000));
    const variables = { TEXT: fixture("locked-bucket.rb"), SEED: seed, DAYS: "160" };
    const { stdout, stderr } = await scripts.run('ruby -e "$TEXT"', variables);
    expect(stdout, `seed ${seed}: ${stderr}`).to.match(/^\d{1,3} true\n$/);
  });
});
