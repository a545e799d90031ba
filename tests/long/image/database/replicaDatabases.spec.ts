import { expect } from "chai";
import {
  runSqlAsRoot,
  formatExports,
  mariaDbEnvironment,
  startMariaDb,
} from "../../../image/support/mariaDb";
import type { Environment } from "../../../image/support/pod";
import type { RunningContainer } from "../../../image/support/runningContainer";
import { buildReplicaEnvironment, usePod } from "../../../image/support/suiteHooks";
import { raftLogColumns, encodeRaftSql } from "../../../support/scripts/raftLog";

const buildEnvironment = (ordinal: number): Environment => ({
  ...mariaDbEnvironment,
  ...buildReplicaEnvironment(ordinal),
});

/**
 * Script prefix with the environment of oned's container when a replica joins. The same container acts as the other
 * replicas.
 */
const joinPrelude = `
export HOME=/var/lib/one LIBRARY=/usr/local/lib/opennebula-kubernetes ROLE=oned TMPDIR=/tmp/oned
${formatExports(buildEnvironment(1))}
rm -rf $TMPDIR && mkdir -p $TMPDIR $HOME/.opennebula-kubernetes $HOME/.one $HOME/.ssh $HOME/backups && cd
. $LIBRARY/load raft/members raft/member-database raft/copy-database raft/log raft/catch-up
use() { echo "$1" >/run/one/database.cnf.name; }
run_in_replica() { use opennebula && bash -s; use opennebula_1; }
cloud_of() { echo "$1" >$HOME/.one/one_key; }
use opennebula_1
`;

const logdb = `CREATE OR REPLACE TABLE logdb ${raftLogColumns};`;

describe("per-replica databases on a MariaDB server", () => {
  const pod = usePod();
  let server: RunningContainer;

  before(async () => {
    server = await startMariaDb(pod);
    await pod.complete("prepare", buildEnvironment(0));
  });

  const asRoot = (statements: string): Promise<string> => runSqlAsRoot(server, statements);

  async function runCheck(): Promise<string> {
    const { code, stderr } = await pod.run("database-check", buildEnvironment(0));
    return `${code} ${stderr.trim().split("\n").at(-1) ?? ""}`;
  }

  it("are created by database-check, which reports missing privileges", async () => {
    expect(await runCheck()).to.match(
      /^1 .*opennebula_2: ERROR 1044.*: run GRANT ALL PRIVILEGES ON `opennebula\\_%`\.\* TO this user/,
    );
    await asRoot("GRANT ALL PRIVILEGES ON `opennebula\\_%`.* TO oneadmin");
    expect(await runCheck()).to.match(/^0 .*can log in to the database .*opennebula/);
    const databases = await asRoot("SHOW DATABASES LIKE 'opennebula%'");
    expect(databases.split("\n")).to.have.members(["opennebula", "opennebula_1", "opennebula_2"]);
  });

  it("require enough max_connections for all replicas", async () => {
    await asRoot("SET GLOBAL max_connections = 139");
    const { stderr } = await pod.run("database-check", buildEnvironment(0));
    expect(stderr).to.contain("max_connections is 139 on the database server");
    expect(stderr).to.contain("Increase it to at least 140");
  });

  it("use the configured name in the first pod, and append the ordinal in other pods", async () => {
    for (const [ordinal, name] of ["opennebula", "opennebula_1", "opennebula_2"].entries()) {
      await pod.complete("prepare", buildEnvironment(ordinal));
      expect(await pod.read("etc/oned.conf")).to.match(new RegExp(`DB_NAME\\s*=\\s*"${name}"`));
      expect(await pod.read("run/one/database.cnf.name")).to.equal(`${name}\n`);
    }
  });

  const runScript = (script: string): Promise<string[]> =>
    pod.readScriptLines(joinPrelude + script);

  it("support reading, truncating and applying the Raft log", async () => {
    expect(
      await runScript(`
      run_statements <<<"${logdb} CREATE OR REPLACE TABLE users (name VARCHAR(9) UNIQUE);
        INSERT INTO logdb VALUES (0, 0, '', 0, 0, 1), (9, 2, '', 0, 0, 1), (10, 2, '', 0, 0, 0), (11, 3, '', 0, 0, 0);"
      list_log_tail
      get_last_record
      ! has_skipped_record
      truncate_raft_log 10
      list_records 9 4 | cut -d ' ' -f 1,2
      sql='${encodeRaftSql("INSERT INTO users VALUES ('it\\'s')")}'
      run_statements <<<"INSERT INTO logdb VALUES (10, 3, '$sql', 0, 0, 0), (11, 3, '$sql', 0, 0, 0)"
      apply_log 2>/dev/null
      ask_live "SELECT name FROM users"
      run_statements <<<"INSERT INTO logdb VALUES (12, 3, '', 0, 0, 0), (13, 3, '', 0, 0, 1)"
      has_skipped_record && echo passed`),
    ).to.deep.equal(["9 2 1", "10 2 0", "11 3 0", "3 11", "9 2", "it's", "passed"]);
  });

  it("catch up on missing log records", async () => {
    expect(
      await runScript(`
      call_oned() { :; }
      for each in opennebula opennebula_1; do
        use $each
        run_statements <<<"${logdb} CREATE OR REPLACE TABLE users (name VARCHAR(9) UNIQUE);
          INSERT INTO logdb VALUES (7, 3, '', 1, 18446744073709551615, 1)"
      done
      use opennebula
      run_statements <<<"INSERT INTO logdb VALUES (8, 4, '${encodeRaftSql("INSERT INTO users VALUES ('é')")}', 1, 18446744073709551615, 1),
        (9, 4, '', 0, 18446744073709551615, 0)"
      use opennebula_1
      fetch_records 0 7
      catch_up 0 8
      ask_live "SELECT log_index, term, applied, fed_index = 18446744073709551615 FROM logdb"
      ask_live "SELECT name FROM users"
      use opennebula
      run_statements <<<"DROP TABLE logdb, users"`),
    ).to.deep.equal(["7 3 1 1", "8 4 1 1", "9 4 0 1", "é"]);
  });

  const createLeaderData = `
    cloud_of ours
    run_statements <<<"CREATE TABLE custom (a INTEGER)"
    use opennebula
    run_statements <<<"CREATE OR REPLACE TABLE user_pool (name VARCHAR(9)) CHARACTER SET utf8mb3; DELETE FROM user_pool;
      ALTER DATABASE CHARACTER SET utf8mb3; INSERT INTO user_pool VALUES ('é')"
    use opennebula_1
  `;

  it("receive the leader's tables, keep unrelated tables, and save their previous contents", async () => {
    await asRoot("DROP DATABASE opennebula_1; CREATE DATABASE opennebula_1 CHARACTER SET utf8mb4");
    expect(
      await runScript(`${createLeaderData}
      run_statements <<<"CREATE TABLE opennebula_kubernetes_cloud SELECT '$(get_cloud_id)' AS cloud"
      { download_database 0 && install_copy 12ab; } 2>/dev/null
      ask_live "SHOW TABLES"
      ask_live "SELECT name, @@character_set_database FROM user_pool"
      cat .opennebula-kubernetes/raft
      grep -o 'TABLE .custom.' backups/set-aside/database.sql | sort -u
      has_database && echo "it belongs here"
      echo elsewhere >$DATABASE_MARKER
      has_database || echo "it doesn't"`),
    ).to.deep.equal([
      "custom",
      "opennebula_kubernetes_cloud",
      "user_pool",
      "é utf8mb3",
      "joined 12ab",
      "TABLE `custom`",
      "it belongs here",
      "it doesn't",
    ]);
  });

  it("aren't overwritten if they belong to another front-end", async () => {
    await asRoot("DROP DATABASE opennebula_1; CREATE DATABASE opennebula_1 CHARACTER SET utf8mb4");
    const { code, stderr } = await pod.runScript(`${joinPrelude}${createLeaderData}
      download_database 0 && install_copy 12ab`);
    expect(code).to.equal(1);
    expect(stderr).to.contain(
      "opennebula_1, which is assigned to this pod, contains another front-end's",
    );
    expect(await asRoot("SHOW TABLES IN opennebula_1")).to.equal("custom");
  });
});
