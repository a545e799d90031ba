import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The database schema check", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "sqlite3");

  /** Returns the schema state for these versions of the shared and local tables, and whether onedb was called. */
  async function checkSchema(shared: string, local: string): Promise<string> {
    const table = (name: string, version: string): string =>
      `CREATE TABLE ${name} (oid INTEGER, version TEXT); INSERT INTO ${name} VALUES (0, '7.2.0'), (1, '${version}');`;
    const { stdout, stderr } = await scripts.script(
      `. $LIBRARY/load database/schema
      mkdir -p /usr/lib/one/ruby/onedb
      printf "LATEST_%sDB_VERSION = '7.4.0'\\n" "" LOCAL_ >/usr/lib/one/ruby/onedb/database_schema.rb
      sqlite3 ~/one.db "${table("db_versioning", shared)} ${table("local_db_versioning", local)}"
      onedb() { echo "onedb was asked" >&3; return 2; }
      schema 3>&1`,
    );
    return stdout.replaceAll("\n", " ") + stderr;
  }

  it("reports a current schema without calling onedb if both versions match", async () => {
    expect(await checkSchema("7.4.0", "7.4.0")).to.equal("current ");
  });

  for (const [shared, local] of [
    ["7.4.0", "7.2.0"],
    ["7.2.0", "7.4.0"],
    ["7.4.1", "7.4.1"],
  ] as const) {
    it(`calls onedb for versions ${shared} and ${local}`, async () => {
      expect(await checkSchema(shared, local)).to.equal("onedb was asked old ");
    });
  }
});
