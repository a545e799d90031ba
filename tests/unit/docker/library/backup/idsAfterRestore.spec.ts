import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("After a restore, new objects", () => {
  const scripts = ScriptSandbox.forSuite("sqlite3", "gem:nokogiri", "jq");

  /** Restores a database with these rows and returns the query's result, by default the last ID of each pool. */
  async function queryAfterRestore(
    rows: string,
    query = "SELECT * FROM pool_control ORDER BY tablename",
  ): Promise<string> {
    const { stdout, stderr } = await scripts.script(
      `PLACE=/tmp/place
      . $LIBRARY/load backup/restored-files
      mkdir -p $SET $PLACE
      sqlite3 $SET/database.sqlite "CREATE TABLE pool_control (tablename VARCHAR(32) PRIMARY KEY, last_oid BIGINT UNSIGNED); ${rows}"
      restore_database
      sqlite3 $PLACE/one.db '${query}'`,
    );
    return `${stdout}${stderr}`.trim();
  }

  it("don't reuse the IDs of objects that were created after the backup", async () => {
    const rows = "INSERT INTO pool_control VALUES ('host_pool', 3), ('vm_pool', 41)";
    expect(await queryAfterRestore(rows)).to.equal("host_pool|53\nvm_pool|10041");
  });

  // Other zones of a federation have VMs of these users and groups.
  it("don't reuse IDs in the tables that zones share", async () => {
    const rows = "INSERT INTO pool_control VALUES ('group_pool', 101), ('user_pool', 3)";
    expect(await queryAfterRestore(rows)).to.equal(
      "group_pool|10101\nuser_pool|10003\nvm_pool|9999",
    );
  });

  it("don't reuse IDs even if the backup has no VMs or hosts", async () => {
    expect(await queryAfterRestore("")).to.equal("vm_pool|9999");
    const hosts = await queryAfterRestore("CREATE TABLE host_pool (oid INTEGER)");
    expect(hosts).to.equal("host_pool|49\nvm_pool|9999");
  });

  // OpenNebula assigns addresses sequentially.
  it("don't reuse the IP addresses of VMs that were created after the backup", async () => {
    const range = (taken: string, rest: string): string =>
      `<AR><ALLOCATED><![CDATA[${taken}]]></ALLOCATED>${rest}</AR>`;
    const next = (index: number): string => `<NEXT_INDEX><![CDATA[${index}]]></NEXT_INDEX>`;
    const size = "<SIZE><![CDATA[10]]></SIZE>";
    const network = (...ranges: string[]): string =>
      `<VNET><NAME>a&amp;ü</NAME><AR_POOL>${ranges.join("")}</AR_POOL><TEMPLATE></TEMPLATE></VNET>`;
    const original = network(range(" 0 5 1 5 2 5", size + next(3)), range("", size));
    const body = await queryAfterRestore(
      `CREATE TABLE network_pool (oid INTEGER, body); INSERT INTO network_pool VALUES (4, '${original}')`,
      "SELECT body FROM network_pool",
    );
    expect(body).to.equal(
      network(range(" 0 5 1 5 2 5", size + next(6)), range("", size + next(5))),
    );
  });
});
