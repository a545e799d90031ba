import { expect } from "chai";
import { readFixture } from "../../../../support/projectFiles";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** Stubs a database server that supports only the collations in `$known`. */
const prelude = `
  export OPENNEBULA_DB_BACKEND=mysql OPENNEBULA_DB_HOST=db
  cat >/tmp/dump
  . $LIBRARY/load database/dump
  query_database() {
    local statement
    statement=$(cat)
    case $statement in
    *COLLATE*)
      [[ " $known " == *" \${statement##* } "* ]] || { echo "ERROR 1273 (HY000) at line 1: Unknown collation" >&2; return 1; }
      ;;
    esac
  }
`;

const mariaDbDump = `/*M!999999\\- enable the sandbox mode */
CREATE TABLE \`logdb\` (
  \`log_index\` int(11) NOT NULL,
  \`name\` varchar(128) CHARACTER SET utf8mb3 COLLATE utf8mb3_uca1400_ai_ci DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci;
INSERT INTO \`logdb\` VALUES (1,'a COLLATE utf8mb4_uca1400_ai_ci');
`;

describe("Database dump conversion", () => {
  const scripts = ScriptSandbox.forSuite();

  async function convertDump(dump: string, known: string): Promise<string> {
    const script = `${prelude}known="${known}"; adapt_dump /tmp/dump`;
    const { code, stdout, stderr } = await scripts.script(script, dump);
    expect(code, stderr).to.equal(0);
    return stdout;
  }

  it("adapts a MySQL dump to MariaDB without changing user data", async () => {
    const sql = await convertDump(readFixture("mysql-dump.sql"), "utf8mb4_bin");
    expect(sql).to.contain("`name` varchar(128) COLLATE utf8mb4_bin DEFAULT");
    expect(sql).to.contain("CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_520_ci,");
    expect(sql).to.contain("DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_unicode_520_ci;");
    expect(sql).to.contain("'it says COLLATE=utf8mb4_0900_ai_ci'");
    expect(sql).to.contain(
      "\n(1,'Oneadmin','SET @@SESSION.SQL_LOG_BIN\\n) COLLATE utf8mb4_0900_ai_ci;');",
    );
    // These statements require administrator privileges.
    expect(sql).not.to.match(/^SET @@(SESSION|GLOBAL)|3e11fa47|4e11fa47/m);
    expect(sql).to.contain("DROP TABLE IF EXISTS `user_pool`;");
  });

  it("adapts a MariaDB dump to MySQL", async () => {
    const sql = await convertDump(mariaDbDump, "utf8mb4_0900_ai_ci");
    expect(sql).to.contain("CHARACTER SET utf8mb3 COLLATE utf8mb3_unicode_520_ci DEFAULT");
    expect(sql).to.contain("COLLATE=utf8mb4_unicode_520_ci;");
    expect(sql).to.contain("'a COLLATE utf8mb4_uca1400_ai_ci'");
  });

  it("adds the collation that an older server omits, and drops generated constraint names", async () => {
    const dump = "  CONSTRAINT `vm_pool_chk_1` CHECK (1)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8;\n";
    expect(await convertDump(dump, "")).to.equal(
      "  CHECK (1)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8 COLLATE=utf8_general_ci;\n",
    );
  });

  it("leaves the dump unchanged if the server supports its collations", async () => {
    const sql = await convertDump(mariaDbDump, "utf8mb4_uca1400_ai_ci utf8mb3_uca1400_ai_ci");
    expect(sql).to.equal(mariaDbDump);
  });
});
