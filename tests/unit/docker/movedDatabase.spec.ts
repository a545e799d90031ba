import { expect } from "chai";
import { Library } from "../../support/library";
import { LocalServer } from "../../support/localServer";

/** A file with two users, and a server whose tables have one already. */
const setting = `
  export OPENNEBULA_DB_BACKEND=mysql OPENNEBULA_DB_HOST=db OPENNEBULA_DB_MIGRATE_FROM=sqlite
  mkdir -p $HOME/.opennebula-kubernetes
  printf '[client]\\nsocket=%s\\nuser=root\\ndefault-character-set=utf8mb4\\n' "$SOCKET" >/tmp/client.cnf
  sqlite3 $HOME/one.db "CREATE TABLE user_pool (oid INT, body TEXT); INSERT INTO user_pool VALUES (0, NULL), (1, 'jürgen''s \\b 🙂')"
  . $LIBRARY/load database/move
  client() { "$1" --defaults-file=/tmp/client.cnf "\${@:2}"; }
  make_tables() { ask opennebula <<<"CREATE TABLE opennebula_kubernetes (made INT)"; }
  schema() { echo current; }
  ask <<<"DROP DATABASE IF EXISTS opennebula; CREATE DATABASE opennebula CHARACTER SET utf8mb4; USE opennebula;
    CREATE TABLE user_pool (oid INT, body MEDIUMTEXT); INSERT INTO user_pool VALUES (0, 'theirs')"
  users() { ask opennebula <<<"SELECT * FROM user_pool ORDER BY oid"; }
`;

// The long tests have OpenNebula's own tables, and what can go wrong.
describe("The move of SQLite's database to a server", () => {
  const scripts = Library.forChapter("mariadbd", "mariadb-install-db", "mysql", "sqlite3");
  const server = LocalServer.forChapter();

  const run = (script: string) =>
    scripts.script(`${setting}${script}`, "", { SOCKET: server.socket });

  it("brings every letter over, and keeps the file in the backups", async () => {
    const { stdout, stderr } = await run(`
      ask opennebula <<<"DELETE FROM user_pool"
      move_from_file
      users; ls $HOME/one.db 2>/dev/null || sqlite3 $HOME/backups/before-move-*.db "SELECT COUNT(*) FROM user_pool"`);
    expect(stdout, stderr).to.equal("0\tNULL\n1\tjürgen's \\b 🙂\n2\n");
  });

  it("takes nobody's users away", async () => {
    const { stdout, stderr } = await run("(move_from_file) || users; ls $HOME/one.db");
    expect(stdout).to.match(/^0\ttheirs\n\S+one\.db\n$/);
    expect(stderr).to.contain("has users already, and so has");
  });
});
