import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** A database whose counter of ACL rules lags. SQLite directly executes the statements for oned. */
const prelude = `
  query() { sqlite3 $HOME/one.db "$1"; }
  query "CREATE TABLE pool_control (tablename PRIMARY KEY, last_oid INTEGER);
    INSERT INTO pool_control VALUES ('acl', 4), ('image_pool', 3), ('vm_pool', 9);
    CREATE TABLE acl (oid INTEGER); INSERT INTO acl VALUES (4), (5);
    CREATE TABLE image_pool (oid INTEGER);
    CREATE TABLE vm_pool (oid INTEGER); INSERT INTO vm_pool VALUES (7)"
  . $LIBRARY/load database/counters
  ruby() { [[ $* == *through_oned.rb ]] && query "$(cat)"; }
  counters() { query "SELECT last_oid FROM pool_control ORDER BY tablename" | xargs; }
`;

describe("The repair of oned's ID counters", () => {
  const scripts = ScriptSandbox.forSuite("sqlite3");

  async function run(script: string): Promise<string> {
    return (await scripts.script(`${prelude}${script}`)).stdout.trim();
  }

  it("raises only a counter that is below an existing ID, and reports it once", async () => {
    const output = await run("repair_counters 2>&1; repair_counters 2>&1; counters");
    expect(output).to.match(/^.*the ID counter of acl is below the existing ID 5.*\n5 3 9$/);
  });

  it("doesn't lower a counter that oned has raised in the meantime", async () => {
    const output = await run(`
      say() { query "UPDATE pool_control SET last_oid = 6 WHERE tablename = 'acl'"; }
      repair_counters; counters`);
    expect(output).to.equal("6 3 9");
  });

  it("leaves the repair to the leader", async () => {
    const output = await run(`touch /run/one/members; repair_counters; counters
      touch /run/one/leader; repair_counters; counters`);
    expect(output).to.equal("4 3 9\n5 3 9");
  });
});
