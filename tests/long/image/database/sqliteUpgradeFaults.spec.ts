import { expect } from "chai";
import { sqliteUpgradeScript } from "../../../image/support/databaseScripts";
import { usePod } from "../../../image/support/suiteHooks";

const dump = "before-upgrade-7.2.0-to-7.4.0.db";
const downgradeSchema = "UPDATE local_db_versioning SET version = '7.2.0'";
const buildUserInsert = (name: string): string =>
  `INSERT INTO user_pool VALUES (9, '${name}', '<USER/>')`;

describe("SQLite database upgrade with faults", () => {
  const pod = usePod({ standin: true });

  before(async () => {
    await (await pod.boot()).stop();
    await pod.asRoot(`sqlite3 /pod/data/home/one.db "${downgradeSchema}"`);
  });

  const runScript = (script: string): Promise<string[]> =>
    pod.readScriptLines(sqliteUpgradeScript + script, 16);

  for (const [fault, cause] of [
    ["crash", "onedb upgrade: undefined method `text' for nil:NilClass"],
    ["loose", "onedb fsck: User 0 is missing"],
  ] as const) {
    it(`reports a failed migration (${fault}), leaves the database unchanged, and keeps one dump after three attempts`, async () => {
      const [code, message, comparison, files] = await runScript(`
        sqlite3 $HOME/one.db "${buildUserInsert(fault)}" && cp $HOME/one.db /tmp/with
        role || echo $?; role || role || true
        tail -n 1 /tmp/log; cmp /tmp/with $HOME/one.db && echo same; left`);
      expect([code, comparison, files]).to.deep.equal(["1", "same", `backups/${dump}`]);
      expect(message).to.equal(
        `database: the upgrade of the database from 7.2.0 to 7.4.0 failed: ${cause}. The database is as it was. Set version back to 7.2.0, or fix the cause and let the pod restart.`,
      );
    });
  }

  it("names a table that an earlier attempt left behind, and leaves the database unchanged", async () => {
    const [code, message, comparison, files] = await runScript(`
      sqlite3 $HOME/one.db "CREATE TABLE migrated (oid INTEGER)" && cp $HOME/one.db /tmp/with
      role || echo $?; tail -n 1 /tmp/log; cmp /tmp/with $HOME/one.db && echo same; left`);
    expect([code, comparison, files]).to.deep.equal(["1", "same", `backups/${dump}`]);
    expect(message).to.contain("table migrated already exists");
  });

  it("reports missing migrators", async () => {
    const [message] = await runScript(`
      sqlite3 $HOME/one.db "UPDATE local_db_versioning SET version = '1.0.0'"
      role || tail -n 1 /tmp/log`);
    expect(message).to.contain("from 1.0.0 to 7.4.0 failed: onedb upgrade: missing migration");
  });

  it("keeps the earlier dump if the database has changed since the last attempt", async () => {
    const [, , files, userCount] = await runScript(`
      sqlite3 $HOME/one.db "${buildUserInsert("crash")}"; role || echo $?
      sqlite3 $HOME/one.db "DELETE FROM user_pool WHERE oid = 9"; role; state; left
      sqlite3 $HOME/backups/before-*T*Z.db "SELECT COUNT(*) FROM user_pool"`);
    expect(files).to.equal(`backups/before-upgrade-7.2.0-to-7.4.0-<time>.db backups/${dump}`);
    expect(userCount).to.equal("3");
  });

  it("rolls back the open transaction of a crashed oned, and keeps the committed data", async () => {
    const [before, state] = await runScript(`
      mkfifo /tmp/hold; sqlite3 $HOME/one.db </tmp/hold & exec 7>/tmp/hold
      echo "PRAGMA cache_size = 1; BEGIN; CREATE TABLE half (t); WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1
        FROM n LIMIT 2000) INSERT INTO half SELECT randomblob(900) FROM n;" >&7
      until [[ -s $HOME/one.db-journal && $(stat -c %s $HOME/one.db) -gt 1000000 ]]; do sleep 0.1; done
      kill -9 $!; exec 7>&-; ls $HOME | grep -c journal; role; state`);
    expect([before, state]).to.deep.equal(["1", "ok 2 7.4.0"]);
  });

  it("fails with a hint on a full volume, and succeeds once there is space", async () => {
    const outcomes = await runScript(
      `sqlite3 $HOME/one.db "CREATE TABLE large AS SELECT zeroblob(2000000) AS z" && cp $HOME/one.db /tmp/old.db
      for free in 1 3; do
        old; fallocate -l $(($(df --output=avail -B1 $HOME | tail -n 1) - free * 1000000)) $HOME/ballast
        role || true; echo "$(state) $(left) $(tail -n 1 /tmp/log | grep -o 'Increase storage.size')"
        rm $HOME/ballast; role; echo "$(state) $(left)"
      done`,
    );
    expect(outcomes).to.have.length(4);
    for (const [index, outcome] of outcomes.entries()) {
      expect(outcome).to.match(
        index % 2 === 0
          ? new RegExp(`^ok 2 7\\.2\\.0 (backups/${dump})? Increase storage.size$`)
          : new RegExp(`^ok 2 7\\.4\\.0 backups/${dump}$`),
      );
    }
  });
});
