import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("A corrupt SQLite database", () => {
  const scripts = ScriptSandbox.forSuite("sqlite3");

  it("is reported when oned restarts, but isn't checked at a pod's first start", async () => {
    const { stdout, stderr } = await scripts.script(`
      . $LIBRARY/load database/sqlite
      start() { (reject_corrupt_sqlite) && echo started || echo $?; }
      sqlite3 $HOME/one.db "CREATE TABLE users (body TEXT); WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 9999)
        INSERT INTO users SELECT hex(randomblob(40)) FROM n"
      start; start
      dd if=/dev/urandom of=$HOME/one.db bs=4096 seek=9 count=1 conv=notrunc 2>/dev/null
      start; rm /run/one/database-used; start`);
    expect(stdout.trim().split("\n")).to.deep.equal(["started", "started", "1", "started"]);
    expect(stderr).to.match(/^oned: the database is corrupt: .+ Restore a backup with .*\n$/);
  });

  it("isn't treated as empty by the migration to a database server", async () => {
    const { stdout } = await scripts.script(`
      export OPENNEBULA_DB_BACKEND=mysql OPENNEBULA_DB_HOST=db
      . $LIBRARY/load database/sqlite-migration
      count_sqlite_users
      echo damaged >$HOME/one.db
      (count_sqlite_users) 2>/dev/null || echo refused`);
    expect(stdout).to.equal("0\nrefused\n");
  });
});
