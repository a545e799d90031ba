import { expect } from "chai";
import { runSqlAsRoot, mariaDbEnvironment, startMariaDb } from "../../../image/support/mariaDb";
import type { RunningContainer } from "../../../image/support/runningContainer";
import { usePod } from "../../../image/support/suiteHooks";

const resetUser = "ALTER USER oneadmin IDENTIFIED BY 'Database-1' REQUIRE NONE";
const environment = {
  ...mariaDbEnvironment,
  OPENNEBULA_DB_SECRET: "db-login",
  OPENNEBULA_WAIT_SECONDS: "2",
};

/** Database passwords, and whether OpenNebula's scripts support them. */
const passwords: readonly (readonly [password: string, carried: boolean])[] = [
  ["Letters-and_digits.1", true],
  ["$HOME`id`$(id)!!a&b|c;d<e>f(g)h*i?%41+@:/=,[x]{y}~^", true],
  ["it's", false],
  ['say "yes"', false],
  ["back\\slash", false],
  ["number#1", false],
  ["pässword", false],
];

describe("database credentials check", () => {
  const pod = usePod({ standin: true });
  let server: RunningContainer;

  before(async () => {
    server = await startMariaDb(pod);
    await pod.complete("prepare", mariaDbEnvironment);
  });

  const asRoot = (statements: string): Promise<string> => runSqlAsRoot(server, statements);

  async function runCheck(overrides: Record<string, string> = {}): Promise<string> {
    const { code, stderr } = await pod.run("database-check", { ...environment, ...overrides });
    return `${code} ${stderr.trim().split("\n").at(-1) ?? ""}`;
  }

  it("logs in as oned does, and leaves no tables behind", async () => {
    expect(await runCheck()).to.equal(
      "0 database-check: the front-end can log in to the database 127.0.0.1:3306/opennebula",
    );
    expect(await asRoot("SHOW TABLES IN opennebula")).to.equal("");
  });

  for (const [problem, statements, expected] of [
    [
      "a wrong password",
      "ALTER USER oneadmin IDENTIFIED BY 'other'",
      /ERROR 1045.*: check the username and password in the database Secret, db-login/,
    ],
    [
      "missing privileges on the database",
      "REVOKE ALL ON opennebula.* FROM oneadmin",
      /ERROR 1044.*: run GRANT ALL PRIVILEGES ON opennebula\.\* TO this user/,
    ],
    [
      "a missing ALTER privilege",
      "REVOKE ALTER ON opennebula.* FROM oneadmin",
      /ERROR 1142.*: run GRANT ALL/,
    ],
    [
      "a shared database whose character set can't store all characters",
      "ALTER DATABASE opennebula CHARACTER SET latin1; CREATE TABLE opennebula.orders (a TEXT)",
      /uses character set latin1, which can't store all characters\. Run ALTER DATABASE/,
    ],
  ] as const) {
    it(`reports ${problem} within seconds`, async () => {
      await asRoot(statements);
      expect(await runCheck())
        .to.match(expected)
        .and.to.match(/^1 /);
      await asRoot(
        `${resetUser}; GRANT ALL ON opennebula.* TO oneadmin; ALTER DATABASE opennebula CHARACTER SET utf8mb4;
        DROP TABLE IF EXISTS opennebula.orders`,
      );
    });
  }

  for (const [setting, overrides, expected] of [
    ["host", { OPENNEBULA_DB_HOST: "db.invalid" }, "database.host: db.invalid doesn't resolve"],
    [
      "port",
      { OPENNEBULA_DB_PORT: "3999" },
      "timed out after 2 s waiting for the database at 127.0.0.1:3999",
    ],
  ] as const) {
    it(`reports a wrong ${setting}`, async () => {
      expect(await runCheck(overrides)).to.contain(expected);
    });
  }

  it("reports a missing Secret", async () => {
    await pod.asRoot("mv /pod/database/password /pod/database/aside");
    expect(await runCheck()).to.contain(
      `Secret db-login doesn't exist in this namespace or has no key "password"`,
    );
    await pod.asRoot("mv /pod/database/aside /pod/database/password");
  });

  for (const [password, isSupported] of passwords) {
    it(`${isSupported ? "accepts" : "rejects"} the password ${password}`, async () => {
      const literal = password.replace(/[\\']/g, "\\$&");
      await asRoot(`ALTER USER oneadmin IDENTIFIED BY '${literal}'`);
      await pod.write("database/password", password);
      const output = await runCheck();
      if (isSupported) {
        expect(output).to.match(/^0 /);
        await pod.complete("prepare", mariaDbEnvironment);
        await pod.complete("database", mariaDbEnvironment);
      } else {
        expect(output).to.match(
          /^1 .*password: OpenNebula's scripts don't support this password; use printable/,
        );
        expect(output).not.to.contain(password);
      }
    });
  }
});
