import { expect } from "chai";
import { Library } from "../../support/library";

describe("The schema of the database", () => {
  const scripts = Library.forChapter("ruby", "sqlite3");

  /** What it is found to be, and whether onedb was asked, with the versions of the shared and of the local tables. */
  async function judged(shared: string, local: string): Promise<string> {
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

  it("is current without a word of onedb if both kinds of tables are", async () => {
    expect(await judged("7.4.0", "7.4.0")).to.equal("current ");
  });

  for (const [shared, local] of [
    ["7.4.0", "7.2.0"],
    ["7.2.0", "7.4.0"],
    ["7.4.1", "7.4.1"],
  ] as const) {
    it(`is judged by onedb at ${shared} and ${local}`, async () => {
      expect(await judged(shared, local)).to.equal("onedb was asked old ");
    });
  }
});
