import { expect } from "chai";
import { BackupScripts, succeeded } from "../../support/backupScripts";

describe("A restore of an old backup", function () {
  this.timeout(100_000);
  const scripts = new BackupScripts();
  const request = "some of one/one in its own backups";
  const kept = { OPENNEBULA_BACKUP_RETENTION: "--keep-last 9" };
  let old = "";

  /** Makes a backup of a front-end with this password, which has restored a backup before. */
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
      kept,
    );

  const restore = (wanted: string) =>
    scripts.run(
      `. "$LIBRARY/load" backup/restoring
      fetch_wanted /tmp/restored "${wanted}"
      cat /tmp/restored/home/.one/one_auth; echo "$AGAIN"`,
      { OPENNEBULA_RESTORE_SNAPSHOT: old },
    );

  before(async () => {
    const { stdout } = await backUp("old", "");
    old = /"snapshot":"(\w+)"/.exec(stdout)?.[1] ?? "";
    succeeded(await backUp("new", request));
  });

  it("brings that one the first time", async () => {
    expect(succeeded(await restore("another request"))).to.equal("oneadmin:old\n\n");
  });

  it("brings the newest one once the volume was lost after it", async () => {
    const found = await restore(request);
    expect(succeeded(found)).to.equal("oneadmin:new\nyes\n");
    expect(found.stderr).to.match(/the volume is new: it gets the newest backup, of \d{4}-/);
  });

  it("doesn't call a newest one changed that comes from no restore", async () => {
    succeeded(await scripts.role("backup", kept));
    const found = await restore(request);
    expect(succeeded(found)).to.equal("oneadmin:old\n\n");
    expect(found.stderr).not.to.contain("has changed since it was made");
  });
});
