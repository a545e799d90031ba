import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import { MariaDbServer } from "../../../../support/servers/mariaDbServer";

/** A SQLite file with two users, and a database server that already has one user. */
const prelude = `
  export OPENNEBULA_DB_BACKEND=mysql OPENNEBULA_DB_HOST=db OPENNEBULA_DB_MIGRATE_FROM=sqlite
  mkdir -p $HOME/.opennebula-kubernetes
  printf '[client]\\nsocket=%s\\nuser=root\\ndefault-character-set=utf8mb4\\n' "$SOCKET" >/tmp/client.cnf
  sqlite3 $HOME/one.db "CREATE TABLE user_pool (oid INT, body TEXT); INSERT INTO user_pool VALUES (0, NULL), (1, 'jürgen''s \\b 🙂')"
  . $LIBRARY/load database/sqlite-migration
  client() { "$1" --defaults-file=/tmp/client.cnf "\${@:2}"; }
  create_tables() { query_server opennebula <<<"CREATE TABLE opennebula_kubernetes (made INT)"; }
  schema() { echo current; }
  query_server <<<"DROP DATABASE IF EXISTS opennebula; CREATE DATABASE opennebula CHARACTER SET utf8mb4; USE opennebula;
    CREATE TABLE user_pool (oid INT, body MEDIUMTEXT); INSERT INTO user_pool VALUES (0, 'theirs')"
  users() { query_server opennebula <<<"SELECT * FROM user_pool ORDER BY oid"; }
`;

// The long tests use OpenNebula's real schema and cover the failure cases.
describe("The migration from SQLite to a database server", () => {
  const scripts = ScriptSandbox.forSuite("mariadbd", "mariadb-install-db", "mysql", "sqlite3");
  const server = MariaDbServer.forSuite();

  const run = (script: string) =>
    scripts.script(`${prelude}${script}`, "", { SOCKET: server.socket });

  it("preserves all characters, and keeps the SQLite file in the backups directory", async () => {
    const { stdout, stderr } = await run(`
      query_server opennebula <<<"DELETE FROM user_pool"
      migrate_from_sqlite
      users; ls $HOME/one.db 2>/dev/null || sqlite3 $HOME/backups/before-move-*.db "SELECT COUNT(*) FROM user_pool"`);
    expect(stdout, stderr).to.equal("0\tNULL\n1\tjürgen's \\b 🙂\n2\n");
  });

  it("doesn't overwrite existing users", async () => {
    const { stdout, stderr } = await run("(migrate_from_sqlite) || users; ls $HOME/one.db");
    expect(stdout).to.match(/^0\ttheirs\n\S+one\.db\n$/);
    expect(stderr).to.contain("already have users");
  });
});
