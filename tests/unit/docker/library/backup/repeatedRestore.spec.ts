import { expect } from "chai";
import { BackupScripts, expectSuccess } from "../../../../support/backups/backupScripts";

describe("A restore of an old snapshot", function () {
  this.timeout(100_000);
  const scripts = new BackupScripts();
  const request = "some of one/one in its own backups";
  const retention = { OPENNEBULA_BACKUP_RETENTION: "--keep-last 9" };
  let old = "";

  /** Backs up a front-end that has this oneadmin password and has completed the restore request `restored`. */
  const backUp = (password: string, restored: string) =>
    scripts.run(
      `cd /tmp/given/home
      mkdir .opennebula-kubernetes
      echo "${restored}" >.opennebula-kubernetes/restored; echo "oneadmin:${password}" >.one/one_auth
      cd ..
      find . -type f ! -name manifest.json -exec sha256sum {} + |
        jq -Rn --slurpfile former manifest.json '$former[0] + {checksums: ([inputs | capture("^(?<value>[0-9a-f]+)  ./(?<key>.*)$")] | from_entries)}' >/tmp/manifest
      mv /tmp/manifest manifest.json
      ROLE=backup bash "$LIBRARY/roles/backup"`,
      retention,
    );

  const restore = (restoreRequest: string) =>
    scripts.run(
      `. "$LIBRARY/load" backup/restoring
      fetch_requested_backup /tmp/restored "${restoreRequest}"
      cat /tmp/restored/home/.one/one_auth; echo "$REPEATED_RESTORE"`,
      { OPENNEBULA_RESTORE_SNAPSHOT: old },
    );

  before(async () => {
    const { stdout } = await backUp("old", "");
    old = /"snapshot":"(\w+)"/.exec(stdout)?.[1] ?? "";
    expectSuccess(await backUp("new", request));
  });

  it("restores the requested snapshot the first time", async () => {
    expect(expectSuccess(await restore("another request"))).to.equal("oneadmin:old\n\n");
  });

  it("restores the latest snapshot if the volume is lost after the restore", async () => {
    const result = await restore(request);
    expect(expectSuccess(result)).to.equal("oneadmin:new\nyes\n");
    expect(result.stderr).to.match(/the volume is new: restoring the latest backup, from \d{4}-/);
  });

  it("doesn't report the latest snapshot as modified if it doesn't descend from a restore", async () => {
    expectSuccess(await scripts.runEntrypoint("backup", retention));
    const result = await restore(request);
    expect(expectSuccess(result)).to.equal("oneadmin:old\n\n");
    expect(result.stderr).not.to.contain("was modified after it was created");
  });
});
