import { expect } from "chai";
import { BackupScripts, expectSuccess } from "../../../../support/backups/backupScripts";
import { useTools } from "../../../../support/mocha/tools";
import { readFixture } from "../../../../support/projectFiles";

const scripts = new BackupScripts();

// tests/long/component/backup/replication.spec.ts tests against real buckets.
describe("Backup replication", function () {
  useTools("gem:aws-sdk-s3");
  this.timeout(100_000);

  it("copies to a repository without Object Lock if locking is disabled", async () => {
    const directory = `${scripts.repository}-copied`;
    const settings = {
      password: "a-password-of-the-repository",
      host: "clouds/one",
      days: 30,
      locked: false,
      ...{
        first: { folder: scripts.repository },
        copy: { folder: directory },
      },
    };
    const copied = await scripts.run(
      `ROLE=backup bash "$LIBRARY/roles/backup"
      mkdir -p /etc/opennebula/copy /tmp/job
      printf %s "$SETTINGS" >/etc/opennebula/copy/settings.json
      TMPDIR=/tmp/job ROLE=backup-copy bash "$LIBRARY/roles/backup-copy"`,
      { SETTINGS: JSON.stringify(settings) },
    );
    expect(expectSuccess(copied)).to.match(
      /^result: \{"pruned":"[^"]+","days":30,"place":"[^"]+-copied","time":"[^"]+"\}$/m,
    );
  });

  it("keeps copies locked for the configured days despite object store outages, and eventually prunes them", async () => {
    const seed = String(Math.floor(Math.random() * 1_000_000));
    const variables = { TEXT: readFixture("locked-bucket.rb"), SEED: seed, DAYS: "80" };
    const { stdout, stderr } = await scripts.run(`ruby -e "$TEXT"`, variables);
    expect(stdout, `seed ${seed}: ${stderr}`).to.match(/^\d{1,3} true\n$/);
  });
});
