import { expect } from "chai";
import { migrationScript, migrationEnvironment } from "../../../image/support/databaseScripts";
import { startMariaDb } from "../../../image/support/mariaDb";
import { usePod } from "../../../image/support/suiteHooks";

const savedFile = "backups/before-move-<time>.db";

describe("database migration from SQLite to MariaDB", () => {
  const pod = usePod({ standin: true });

  before(async () => {
    await (await pod.boot()).stop();
    await startMariaDb(pod);
    await pod.complete("prepare", migrationEnvironment);
  });

  const runScript = (script: string): Promise<string[]> =>
    pod.readScriptLines(migrationScript + script);

  it("copies every row unchanged, and keeps the SQLite file", async () => {
    const [name, body, isNull, largest, monitored, json, files, comparison, log] = await runScript(`
      role || cat /tmp/log >&2; ask opennebula <<<"SELECT name FROM user_pool WHERE oid = 7; SELECT HEX(body) FROM user_pool WHERE oid = 7;
        SELECT body IS NULL FROM user_pool WHERE oid = 8; SELECT MAX(fed_index) FROM logdb;
        SELECT COUNT(*) FROM vm_monitoring; SELECT body_json FROM vm_pool WHERE oid = 0"
      left; cmp /tmp/old.db $HOME/backups/*.db && echo same; paste -sd ' ' /tmp/log`);
    expect([name, isNull, largest]).to.deep.equal(["jürgen", "1", "18446744073709551615"]);
    expect(Buffer.from(body ?? "", "hex").toString()).to.equal('<U>a\'b\\c "d" 🙂\n</U>');
    expect([monitored, json]).to.deep.equal(["500", '{"VM":{"ID":"0"}}']);
    expect([files, comparison]).to.deep.equal([savedFile, "same"]);
    expect(log).to.contain("user_pool: verified 4 identical rows");
  });

  it("isn't repeated after it has completed", async () => {
    const [secondLog, files] = await runScript(`role; role; cat /tmp/log | paste -sd ' '; left`);
    expect(secondLog).to.contain("skipping migrateFrom");
    expect(files).to.equal(savedFile);
  });

  for (const [problem, sql, expected] of [
    [
      "two names that are equal in the server's collation",
      "INSERT INTO user_pool VALUES (9, 'JÜRGEN', '')",
      /failed to insert the rows into table user_pool: .*Duplicate entry 'JÜRGEN'/,
    ],
    [
      "a string in a numeric column",
      "INSERT INTO logdb VALUES (9, 1, '', 0, 'many', 1)",
      /failed to insert the rows into table logdb: .*fed_index/,
    ],
  ] as const) {
    it(`fails on ${problem}, and leaves the file unchanged`, async () => {
      const [code, message, files, comparison] = await runScript(`
        sqlite3 $HOME/one.db "${sql}" && cp $HOME/one.db /tmp/with
        role || echo $?; tail -n 1 /tmp/log; left; cmp /tmp/with $HOME/one.db && echo same`);
      expect(code).to.equal("1");
      expect(message).to.match(expected).and.to.contain("The file is unchanged");
      expect([files, comparison]).to.deep.equal(["one.db upgrade", "same"]);
    });
  }

  it("upgrades an outdated SQLite database first", async () => {
    const [version, files] = await runScript(`
      sqlite3 $HOME/one.db "UPDATE local_db_versioning SET version = '7.2.0'"
      role; ask opennebula <<<"SELECT MAX(version) FROM local_db_versioning"; left`);
    expect(version).to.equal("7.4.0");
    expect(files).to.equal(`${savedFile} backups/before-upgrade-7.2.0-to-7.4.0.db`);
  });

  it("neither overwrites existing data nor starts an empty cloud next to it", async () => {
    const [filled, foreign, withoutMigrateFrom, withoutDatabase] = await runScript(`
      role; cp $HOME/backups/*.db $HOME/one.db; role || tail -n 1 /tmp/log
      empty; ask opennebula <<<"CREATE TABLE theirs (a INT)"; role || tail -n 1 /tmp/log
      empty; OPENNEBULA_DB_MIGRATE_FROM= role || tail -n 1 /tmp/log
      rm $HOME/one.db; OPENNEBULA_DB_BACKEND= role || tail -n 1 /tmp/log`);
    expect(filled).to.contain("already have users");
    expect(foreign).to.contain("has tables that don't belong to OpenNebula (theirs)");
    expect(withoutMigrateFrom).to.contain('Set database.migrateFrom to "sqlite"');
    expect(withoutDatabase).to.match(
      /Configure the database setting again\. To roll back .* cp .*before-move-\S+\.db \S+one\.db$/,
    );
  });

  it("doesn't modify another front-end's database", async () => {
    const [message, comparison] = await runScript(`
      role; echo another >$HOME/.one/one_key
      ask opennebula <<<"SELECT * FROM user_pool" | sha256sum >/tmp/before
      role || tail -n 1 /tmp/log; ask opennebula <<<"SELECT * FROM user_pool" | sha256sum | cmp - /tmp/before && echo same`);
    expect(message).to.contain(
      "belongs to another front-end: it isn't encrypted with this volume's one_key",
    );
    expect(comparison).to.equal("same");
  });
});
