import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The zone's servers", () => {
  const scripts = ScriptSandbox.forSuite("sqlite3", "gem:rexml/document");

  const server = (id: number, name: string): string =>
    `<SERVER><ENDPOINT>http://${name}</ENDPOINT><ID>${id}</ID><NAME>${name}</NAME></SERVER>`;
  const members = "a=http://a b=http://b c=http://c";

  for (const [title, servers, steps] of [
    ["are added in order", "", "add 0\nadd 1\nadd 2\n"],
    ["are added if only some exist", server(0, "a"), "add 1\nadd 2\n"],
    ["are left unchanged if all exist", server(1, "b") + server(0, "a") + server(2, "c"), ""],
    ["are all added again if one has the wrong ID", server(1, "b"), "del 1\nadd 0\nadd 1\nadd 2\n"],
  ] as const) {
    it(title, async () => {
      const zone = `<ZONE><SERVER_POOL>${servers}</SERVER_POOL></ZONE>`;
      const { stdout } = await scripts.script(
        `ruby $LIBRARY/raft/zone_servers.rb ${members} <<<'${zone}'`,
      );
      expect(stdout).to.equal(steps);
    });
  }

  it("leave a log whose last records are applied when scaling down to one replica", async () => {
    const table = "logdb (log_index INTEGER, timestamp INTEGER, applied TEXT, sqlcmd TEXT)";
    const { stdout } = await scripts.script(
      [
        `sqlite3 /tmp/db "CREATE TABLE ${table}; CREATE TABLE users (name TEXT UNIQUE)"`,
        `sql=$(ruby -rzlib -rbase64 -e 'print Base64.strict_encode64(Zlib.deflate(%q(INSERT INTO users VALUES (char(39)))))')`,
        `sqlite3 /tmp/db "INSERT INTO logdb VALUES (7, 0, '0', '$sql'), (8, 0, '0', '$sql')"`,
        // A repeated call logs the same statement twice, and oned continues after the failed duplicate.
        `printf '7 %s\\n8 %s\\n' "$sql" "$sql" | ruby $LIBRARY/raft/apply_log.rb | sqlite3 /tmp/db || true`,
        `sqlite3 /tmp/db "SELECT name FROM users; SELECT applied, timestamp > 0 FROM logdb"`,
      ].join("\n"),
    );
    expect(stdout).to.equal("'\n1|1\n1|1\n");
  });
});
