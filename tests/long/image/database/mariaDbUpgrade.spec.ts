import { expect } from "chai";
import { startMariaDbForUpgrade, mysqlUpgradeScript } from "../../../image/support/databaseScripts";
import { runSqlAsRoot } from "../../../image/support/mariaDb";
import type { RunningContainer } from "../../../image/support/runningContainer";
import { usePod } from "../../../image/support/suiteHooks";

const dump = "before-upgrade-7.2.0-to-7.4.0.sql";

/** The upgrade methods, each with the grants that select it and the expected log line. */
const methods = [
  ["in a staging database", "GRANT ALL ON *.* TO oneadmin", ""],
  // This user also lacks the PROCESS privilege, which mysqldump requires by default.
  [
    "in place",
    "REVOKE ALL ON *.* FROM oneadmin; GRANT ALL ON opennebula.* TO oneadmin",
    "failed to create a staging database (ERROR 1044",
  ],
] as const;

describe("MariaDB database upgrade", () => {
  const pod = usePod({ standin: true });
  let server: RunningContainer;

  before(async () => {
    server = await startMariaDbForUpgrade(pod);
  });

  const runScript = (script: string): Promise<string[]> =>
    pod.readScriptLines(mysqlUpgradeScript + script);

  for (const [method, grants, expectedLog] of methods) {
    describe(method, () => {
      before(() => runSqlAsRoot(server, grants));

      it("leaves only the new schema and one dump of the previous database", async () => {
        const [state, files, databases, migrated, log] = await runScript(`
          role; state; left; databases; ask opennebula <<<"SELECT COUNT(*) FROM migrated"
          grep -q "'7.2.0'" $HOME/backups/${dump}; paste -sd ' ' /tmp/log`);
        expect([state, files, migrated]).to.deep.equal(["2 7.4.0", `backups/${dump}`, "2"]);
        expect(databases).not.to.contain("opennebula_");
        expect(log).to.contain(expectedLog);
      });

      it("reports a failed migration, and leaves the database unchanged", async () => {
        const [message, comparison, files, databases] = await runScript(`
          ask opennebula <<<"INSERT INTO user_pool VALUES (9, 'kill', '')"
          content >/tmp/before; role || role || tail -n 1 /tmp/log
          content | cmp - /tmp/before && echo same; left; databases`);
        expect(message).to.match(
          /the upgrade of the database from 7\.2\.0 to 7\.4\.0 failed: onedb/,
        );
        expect([comparison, files]).to.deep.equal(["same", `backups/${dump}`]);
        expect(databases).not.to.contain("opennebula_before");
      });
    });
  }

  it("doesn't modify an existing database with the staging database's name", async () => {
    await runSqlAsRoot(
      server,
      "GRANT ALL ON *.* TO oneadmin; CREATE DATABASE opennebula_upgrade; CREATE TABLE opennebula_upgrade.theirs (a INT)",
    );
    const [state, foreignTables, log] = await runScript(`
      ask <<<"CREATE TABLE IF NOT EXISTS opennebula_upgrade.theirs (a INT)"
      role; state; ask <<<"SHOW TABLES IN opennebula_upgrade"; paste -sd ' ' /tmp/log`);
    expect([state, foreignTables]).to.deep.equal(["2 7.4.0", "theirs"]);
    expect(log).to.contain("failed to create a staging database (ERROR 1007");
  });
});
