import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import { MariaDbServer } from "../../../../support/servers/mariaDbServer";

describe("Stale database connections of a failed replica", () => {
  const scripts = ScriptSandbox.forSuite();

  async function close(askLive: string, onServer = true): Promise<string> {
    const { stdout } = await scripts.script(`
      . $LIBRARY/load raft/member-database
      on_server() { ${onServer}; }
      ask_live() { ${askLive}; }
      say() { :; }
      run_statements() { cat; false; }
      close_stale_connections
      echo started`);
    return stdout;
  }

  it("are killed, and oned starts even if one of them is already gone", async () => {
    expect(await close("printf 'KILL %s;\\n' 7 8")).to.equal("KILL 7;\nKILL 8;\nstarted\n");
  });

  it("don't keep oned from starting if there are none, the query fails, or the database is SQLite", async () => {
    expect(await close(":")).to.equal("started\n");
    expect(await close("false")).to.equal("started\n");
    expect(await close("echo 'KILL 7;'", false)).to.equal("started\n");
  });
});

describe("Stale connections on a MariaDB server", () => {
  const scripts = ScriptSandbox.forSuite("mariadbd", "mariadb-install-db", "mysql");
  const server = MariaDbServer.forSuite();

  it("are killed with or without a selected database, unless they are another replica's or user's", async () => {
    const script = `
      printf '[client]\\nsocket=%s\\nuser=root\\n' "$SOCKET" >/run/one/database.cnf
      echo own >/run/one/database.cnf.name
      query() { mysql --defaults-file=/run/one/database.cnf -N -B "$@"; }
      count() { query -e "SELECT COUNT(*) FROM information_schema.processlist WHERE command = 'Sleep' AND time >= 10"; }
      list() {
        query -e "SELECT user, db FROM information_schema.processlist WHERE command = 'Sleep' ORDER BY 1, 2" | xargs
      }
      query -e "CREATE DATABASE own; CREATE DATABASE other; CREATE DATABASE unused; CREATE USER reader@localhost"
      mkfifo /tmp/input && exec 3<>/tmp/input
      for options in own other --silent --user=reader; do query $options </tmp/input 3>&- & done
      until (($(count) == 4)); do sleep 1; done
      . $LIBRARY/load raft/member-database
      say() { :; }
      for name in unused own; do
        echo $name >/run/one/database.cnf.name
        close_stale_connections
        list
      done`;
    const { stdout, stderr } = await scripts.script(script, "", { SOCKET: server.socket });
    expect(stdout.trim().split("\n"), stderr).to.deep.equal([
      "reader NULL root NULL root other root own",
      "reader NULL root other",
    ]);
  });
});
