import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import { FakeOned } from "../../../../support/servers/fakeOned";
import { createTempDir } from "../../../../support/util/tempDir";

const sharedPools = ["user", "group", "zone", "vdc", "marketplace", "marketplaceapp"];
const localPools = ["vm", "image", "network", "template", "document"];

/** Returns SQL that creates the tables as oned would, with these users. */
const buildSchemaSql = (...users: string[]): string => `
  PRAGMA synchronous = OFF; BEGIN; ${sharedPools.map((name) => `CREATE TABLE ${name}_pool (oid INTEGER PRIMARY KEY, name VARCHAR(128), body MEDIUMTEXT);`).join("\n")}
  ${localPools.map((name) => `CREATE TABLE ${name}_pool (oid INTEGER PRIMARY KEY, uid INTEGER, gid INTEGER, state INTEGER, name TEXT);`).join("\n")}
  CREATE TABLE acl (oid INT PRIMARY KEY, userset BIGINT);
  CREATE TABLE pool_control (tablename VARCHAR(32) PRIMARY KEY, last_oid BIGINT UNSIGNED);
  CREATE TABLE user_quotas (user_oid INTEGER PRIMARY KEY); CREATE TABLE group_quotas (group_oid INTEGER PRIMARY KEY);
  CREATE TABLE db_versioning (oid INTEGER PRIMARY KEY, version VARCHAR(256));
  CREATE TABLE logdb (log_index BIGINT UNSIGNED PRIMARY KEY, term INTEGER, sqlcmd MEDIUMTEXT, timestamp INTEGER, fed_index BIGINT UNSIGNED, applied BOOLEAN);
  INSERT INTO db_versioning VALUES (0, '7.4.0');
  INSERT INTO logdb VALUES (0, 0, 'begin', 1, 18446744073709551615, '1');
  INSERT INTO zone_pool VALUES (0, 'OpenNebula', '<ZONE><TEMPLATE><ENDPOINT>http://localhost:2633/RPC2</ENDPOINT></TEMPLATE></ZONE>');
  ${users.map((name, oid) => `INSERT INTO user_pool VALUES (${oid}, '${name}', '<USER>${name} &lt;ü&gt;</USER>');`).join("\n")} COMMIT;`;

/** Formats a row as oned returns it: values that look like XML are Base64-encoded. */
function formatRow(row: Readonly<Record<string, unknown>>): string {
  const fields = Object.entries(row).map(([name, value]) => {
    const text = String(value);
    const [tag, content] = text.startsWith("<")
      ? [`${name}64`, Buffer.from(text).toString("base64")]
      : [name, text];
    return `<${tag}><![CDATA[${content}]]></${tag}>`;
  });
  return `<ROW>${fields.join("")}</ROW>`;
}

type Methods = Readonly<Record<string, (...values: string[]) => string>>;

function queryRows(database: string, sql: string): readonly Record<string, unknown>[] {
  const text = execFileSync("sqlite3", ["-json", database, sql], { encoding: "utf8" });
  return text === "" ? [] : (JSON.parse(text) as Record<string, unknown>[]);
}

/** Returns the API methods that a zone calls on a master with this SQLite database. */
function createMasterMethods(database: () => string, getBackend: () => string): Methods {
  const query = (sql: string) => queryRows(database(), sql);
  const runLogged = (sql: string): void => {
    query(`${sql}; INSERT INTO logdb SELECT MAX(log_index) + 1, 0, hex(randomblob(9)), 1, MAX(log_index) + 1, '1'
      FROM logdb`);
  };
  return {
    "system.config": () =>
      `<OPENNEBULA_CONFIGURATION><DB><BACKEND><![CDATA[${getBackend()}]]></BACKEND></DB></OPENNEBULA_CONFIGURATION>`,
    "system.sqlquery": (sql = "") =>
      `<SQL_COMMAND><RESULT>${query(sql).map(formatRow).join("")}</RESULT></SQL_COMMAND>`,
    "zone.allocate": (template = "") => {
      const [, name = "", endpoint = ""] = /NAME="(.*)"\nENDPOINT="(.*)"/.exec(template) ?? [];
      const body = `<ZONE><ID>100</ID><NAME>${name}</NAME><TEMPLATE><ENDPOINT>${endpoint}</ENDPOINT></TEMPLATE><SERVER_POOL/></ZONE>`;
      runLogged(`INSERT INTO zone_pool VALUES (100, '${name}', '${body}')`);
      return "100";
    },
    "zone.info": (id = "") =>
      String(query(`SELECT body FROM zone_pool WHERE oid = ${id}`)[0]?.["body"]),
    "zone.update": (id = "", template = "") => {
      const attributes = template.replace(/^(\w+)="(.*)"$/gm, "<$1>$2</$1>").replaceAll("\n", "");
      runLogged(
        `UPDATE zone_pool SET body = '<ZONE><TEMPLATE>${attributes}</TEMPLATE></ZONE>' WHERE oid = ${id}`,
      );
      return id;
    },
    "zone.updatedb": (id = "", xml = "") => {
      runLogged(`UPDATE zone_pool SET body = '${xml}' WHERE oid = ${id}`);
      return id;
    },
    "user.allocate": (name = "", password = "") => {
      const body = `<USER><NAME>${name}</NAME><PASSWORD>${password}</PASSWORD></USER>`;
      runLogged(`INSERT INTO user_pool SELECT MAX(oid) + 1, '${name}', '${body}' FROM user_pool`);
      return String(query("SELECT MAX(oid) AS oid FROM user_pool")[0]?.["oid"]);
    },
    "user.passwd": (id = "") => id,
    "user.chgrp": (id = "") => id,
  };
}

describe("A zone that joins a federation", () => {
  const scripts = ScriptSandbox.forSuite("sqlite3", "gem:nokogiri");
  const auth = "oneadmin:a&b<c>";
  let database = "";
  let backends = ["sqlite"];
  const methods = createMasterMethods(
    () => database,
    () => (backends.length > 1 ? backends.shift() : backends[0]) ?? "",
  );
  const master = FakeOned.forSuite(({ login, method, values }) => {
    const response = login === auth ? methods[method]?.(...values) : undefined;
    if (response === undefined) throw new Error("not authenticated");
    return response;
  });

  beforeEach(() => {
    backends = ["sqlite"];
    database = join(createTempDir(), "one.db");
    execFileSync("sqlite3", [database], {
      input: buildSchemaSql("oneadmin", "serveradmin", "ana"),
    });
  });

  /** Runs the script `steps` in a zone whose database has these users. */
  async function follow(steps: string, users: string[], variables: NodeJS.ProcessEnv = {}) {
    return scripts.script(
      `mkdir -p ~/.one ~/.opennebula-kubernetes
      cat >~/.one/one_auth <<<'${auth}'
      cat >~/.opennebula-kubernetes/serveradmin.next <<<serveradmin-paris:secret
      sqlite3 ~/one.db
      . $LIBRARY/load identity/serveradmin federation/follow federation/settings
      is_replicated() { false; }
      query() { sqlite3 ~/one.db "$1"; }
      ${steps}`,
      buildSchemaSql(...users),
      {
        OPENNEBULA_FEDERATION: "slave",
        OPENNEBULA_MASTER_ONED: `http://127.0.0.1:${master.port}/RPC2`,
        OPENNEBULA_ZONE: "paris",
        OPENNEBULA_ZONE_ENDPOINT: "http://192.0.2.7:2633/RPC2",
        ...variables,
      },
    );
  }

  const printUsers = "query 'SELECT group_concat(name) FROM user_pool WHERE oid < 4'";
  const builtInUsers = ["oneadmin", "serveradmin"];

  it("gets the master's users, a zone ID, and a serveradmin user for its services", async () => {
    const { stdout, stderr } = await follow(
      `follow_master; ${printUsers}
      query "SELECT body FROM user_pool WHERE oid = 2; SELECT body FROM zone_pool WHERE oid = 100"
      cat ~/.one/sunstone_auth ~/.opennebula-kubernetes/zone
      ls ~/.opennebula-kubernetes ~/backups`,
      builtInUsers,
    );
    expect(stdout, stderr).to.match(
      /^oneadmin,serveradmin,ana,serveradmin-paris\n<USER>ana &lt;ü&gt;<\/USER>\n<ZONE>.*192\.0\.2\.7.*\nserveradmin-paris:secret\n100 7.4.0\n.*\nzone\n.*\nbefore-federation-/s,
    );
  });

  it("registers its console endpoint with the master if it uses TLS", async () => {
    const { stderr } = await follow(
      "follow_master; OPENNEBULA_ZONE_ENDPOINT=https://b.example.net:2633/RPC2 follow_master",
      builtInUsers,
      { OPENNEBULA_ZONE_ENDPOINT: "https://a.example.net:2633/RPC2" },
    );
    const zone = "SELECT body FROM zone_pool WHERE oid = 100";
    const body = execFileSync("sqlite3", [database, zone], { encoding: "utf8" });
    expect(body.match(/https:[^<]+/g), stderr).to.deep.equal([
      "https://b.example.net:2633/RPC2",
      "https://b.example.net:2616",
    ]);
  });

  it("tolerates an unreachable master, copies the tables again after a restore, and can leave the federation", async () => {
    const { stdout, stderr } = await follow(
      `follow_master
      OPENNEBULA_MASTER_ONED=http://127.0.0.1:1/RPC2 follow_master
      follow_master; query "UPDATE user_pool SET name = 'old' WHERE oid = 2; UPDATE logdb SET sqlcmd = 'lost'"
      follow_master; ${printUsers}
      promote_to_master; promote_to_master; cat ~/.opennebula-kubernetes/zone
      query "SELECT log_index = fed_index FROM logdb WHERE fed_index < 1e19"
      query "SELECT oid FROM zone_pool WHERE body LIKE '%localhost:1/left%'"`,
      builtInUsers,
    );
    expect(stdout).to.equal(
      "oneadmin,serveradmin,ana,serveradmin-paris\n100 7.4.0 master\n1\n1\n0\n",
    );
    expect(
      stderr.match(
        /continues with its current users|copied the users from the master again|has left its master/g,
      ),
    ).to.deep.equal([
      "continues with its current users",
      "copied the users from the master again",
      "has left its master",
    ]);
  });

  it("saves the users that are missing on a restored master", async () => {
    const { stdout, stderr } = await follow(
      `follow_master
      query "INSERT INTO user_pool VALUES (4, 'later', ''); UPDATE logdb SET sqlcmd = 'lost'"
      follow_master
      sqlite3 "$(ls -t ~/backups/before-federation-* | head -n 1)" "SELECT name FROM user_pool WHERE oid = 4"`,
      builtInUsers,
    );
    expect(stdout, stderr).to.equal("later\n");
    expect(stderr).to.contain(
      "the master is missing users that this zone had: later. Recreate them",
    );
  });

  it("keeps its users while the master reports none", async () => {
    const { stdout, stderr } = await follow(
      `follow_master; query "UPDATE logdb SET sqlcmd = 'lost'"; sqlite3 "$MASTER" 'DELETE FROM user_pool'
      (follow_master) || ${printUsers}`,
      builtInUsers,
      { MASTER: database },
    );
    expect(stdout, stderr).to.equal("oneadmin,serveradmin,ana,serveradmin-paris\n");
  });

  it("is forced to resync after its master has run without `federation`", async () => {
    const { stdout, stderr } = await follow(
      `query "INSERT INTO zone_pool VALUES (100, 'paris', ''); UPDATE logdb SET fed_index = log_index"
      promote_to_master; mark_standalone; mark_standalone; cat ~/.opennebula-kubernetes/zone; get_zone_id
      promote_to_master; promote_to_master; cat ~/.opennebula-kubernetes/zone
      query "SELECT COUNT(*), MIN(fed_index) FROM logdb WHERE fed_index < 1e19; SELECT body FROM zone_pool"`,
      builtInUsers,
    );
    expect(stdout, stderr).to.match(
      /^0 7\.4\.0 alone\n0\n0 7\.4\.0 master\n2\|1\n.*http:\/\/localhost:2633/,
    );
    expect(stderr.match(/Restart the pods of the other zones/g)).to.have.length(1);
  });

  it("is rejected if the master uses another database backend, but only warned if it has already joined", async () => {
    backends = ["mysql"];
    const rejected = await follow("follow_master", builtInUsers);
    expect(rejected.code).to.equal(1);
    expect(rejected.stderr).to.contain(
      "the master uses MariaDB or MySQL, but this zone uses SQLite",
    );
    backends = ["sqlite", "mysql"];
    const joined = await follow("follow_master; echo joined >&2; follow_master", builtInUsers);
    expect(joined.code).to.equal(0);
    expect(joined.stderr).to.match(
      /^joined\nmaster: the master uses MariaDB or MySQL, but this zone/m,
    );
  });

  for (const [objects, steps, reason] of [
    ["users", ":", "has local users (1), which those of the master would replace"],
    [
      "images",
      "query 'INSERT INTO image_pool VALUES (1, 2, 1, 1, NULL)'",
      "own images (1), which would pass to the master's users",
    ],
  ] as const) {
    it(`is rejected if it has ${objects} that would be lost`, async () => {
      const { stderr } = await follow(`${steps}; follow_master`, [...builtInUsers, "bob"]);
      expect(stderr).to.contain(reason).and.not.to.contain("joining");
    });
  }
});
