import { expect } from "chai";
import {
  passwordRotationScript,
  buildKillLoop,
  migrationScript,
  migrationEnvironment,
  startMariaDbForUpgrade,
  sqliteUpgradeScript,
  mysqlUpgradeScript,
} from "../../../image/support/databaseScripts";
import { runSqlAsRoot, startMariaDb } from "../../../image/support/mariaDb";
import type { Environment, Pod } from "../../../image/support/pod";
import { usePod } from "../../../image/support/suiteHooks";

const dump = "backups/before-upgrade-7.2.0-to-7.4.0";

async function bootOnce(pod: Pod, environment: Environment): Promise<void> {
  await (await pod.boot()).stop();
  await pod.complete("prepare", environment);
}

async function startServerWithGrants(pod: Pod, grants: string): Promise<void> {
  await runSqlAsRoot(await startMariaDbForUpgrade(pod), grants);
}

const serverState = "$(state), $(left), $(databases | grep -c opennebula_)";

const operations: readonly {
  readonly what: string;
  readonly begin: (pod: Pod) => Promise<void>;
  readonly script: string;
  /** The expected state after the next start, at whichever step the command was killed. */
  readonly end: string;
}[] = [
  {
    what: "a SQLite upgrade",
    begin: async (pod) => {
      await (await pod.boot()).stop();
      const old = "UPDATE local_db_versioning SET version = '7.2.0'";
      await pod.asRoot(`sqlite3 /pod/data/home/one.db "${old}"`);
    },
    script: sqliteUpgradeScript + buildKillLoop(200, 1, "$(state), $(left)"),
    end: `ok 2 7.4.0, ${dump}.db`,
  },
  {
    what: "a MariaDB upgrade in a staging database",
    begin: (pod) => startServerWithGrants(pod, "GRANT ALL ON *.* TO oneadmin"),
    script: mysqlUpgradeScript + buildKillLoop(400, 5, serverState),
    end: `2 7.4.0, ${dump}.sql, 0`,
  },
  {
    what: "an in-place MariaDB upgrade",
    begin: (pod) =>
      startServerWithGrants(
        pod,
        "REVOKE ALL ON *.* FROM oneadmin; GRANT ALL ON opennebula.* TO oneadmin",
      ),
    script: mysqlUpgradeScript + buildKillLoop(400, 5, serverState),
    end: `2 7.4.0, ${dump}.sql, 0`,
  },
  {
    what: "a migration from SQLite to MariaDB",
    begin: async (pod) => {
      await (await pod.boot()).stop();
      await startMariaDb(pod);
      await pod.complete("prepare", migrationEnvironment);
    },
    script: migrationScript + buildKillLoop(900, 11, "$(number), $(left)"),
    end: "4, backups/before-move-<time>.db",
  },
  {
    what: "a rotation of the serveradmin password",
    begin: (pod) => bootOnce(pod, { OPENNEBULA_SERVERADMIN_GENERATION: "2" }),
    script: passwordRotationScript + buildKillLoop(200, 5, "$(state)"),
    end: "same 1 new 2",
  },
];

describe("entrypoint command database, killed at each step,", () => {
  const pod = usePod({ standin: true, each: true });

  for (const { what, begin, script, end } of operations) {
    it(`completes ${what} at the next start`, async () => {
      await begin(pod);
      const outcomes = await pod.readScriptLines(script);
      expect(outcomes.length).to.be.within(5, 150);
      expect([...new Set(outcomes)]).to.deep.equal([end]);
    });
  }
});
