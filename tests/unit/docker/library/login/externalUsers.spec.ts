import { expect } from "chai";
import { readFixture } from "../../../../support/projectFiles";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const createUserTable = (names: readonly string[]): string => `
  sqlite3 ~/one.db "CREATE TABLE user_pool (oid INTEGER PRIMARY KEY, name VARCHAR(128), body MEDIUMTEXT, uid INTEGER,
    gid INTEGER, owner_u INTEGER, group_u INTEGER, other_u INTEGER, UNIQUE(name));
    INSERT INTO user_pool (name, uid) VALUES ${names.map((name) => `('${name}', 0)`).join(", ")};"`;

describe("External authentication", () => {
  describe("with SQLite", () => {
    const scripts = ScriptSandbox.forSuite("sqlite3");

    /** Returns the users that match the typed names after oned has started twice. */
    async function findUsers(driver: string, names: string[], typed: string[]): Promise<string> {
      const { stdout, stderr } = await scripts.script(
        `${createUserTable(names)}
        mkdir -p /etc/opennebula
        echo 'DEFAULT_AUTH = "${driver}"' >/etc/opennebula/oned.conf
        sed -i 's,/etc/one/oned.conf,/etc/opennebula/oned.conf,' $LIBRARY/login/drivers.sh
        . $LIBRARY/load login/drivers
        wait_for_oned() { :; }
        ignore_username_case
        ignore_username_case
        for each in ${typed.join(" ")}; do ask_live "SELECT name, uid FROM user_pool WHERE name = '$each'"; done`,
      );
      expect(stderr).to.equal("");
      return stdout.trim();
    }

    it("matches LDAP user names case-insensitively", async () => {
      expect(
        await findUsers("ldap", ["oneadmin", "max"], ["Max", "max", "ONEADMIN", "mar"]),
      ).to.equal("max 0\nmax 0\noneadmin 0");
    });

    it("stays case-sensitive without LDAP, and if two names differ only in case", async () => {
      expect(await findUsers("saml", ["max"], ["Max", "max"])).to.equal("max 0");
      expect(await findUsers("ldap", ["max", "Max"], ["Max"])).to.equal("Max 0");
    });
  });

  describe("with OpenNebula's SAML driver", () => {
    const scripts = ScriptSandbox.forSuite();

    it("expires the cached group mapping at each start", async () => {
      const { stdout, stderr } = await scripts.script(
        `. $LIBRARY/load login/drivers
        mkdir -p /tmp/one/home && echo "admins: 1" >/tmp/one/home/saml_groups_1.yaml
        expire_saml_groups /tmp/one/home
        stat -c %Y /tmp/one/home/saml_groups_1.yaml && cat /tmp/one/home/saml_groups_1.yaml`,
      );
      expect(stderr).to.equal("");
      expect(stdout).to.equal("0\nadmins: 1\n");
    });
  });

  describe("with OpenNebula's LDAP driver", () => {
    const scripts = ScriptSandbox.forSuite("ruby");

    /** Returns the exit code and output of the wrapper around a packaged driver with the source `text`. */
    async function runDriver(text: string): Promise<string> {
      const { code, stdout } = await scripts.script(
        "cat >/tmp/packaged && PACKAGED=/tmp/packaged ruby /usr/local/lib/opennebula-kubernetes/login/ldap.rb",
        text,
      );
      return `${code ?? "none"} ${stdout.trim()}`;
    }

    it("decodes non-ASCII characters in user names", async () => {
      expect(await runDriver('puts "ldap j%c3%b6rg+1 cn=J%C3%B6rg 1 *107"; exit')).to.equal(
        "0 ldap jörg+1 cn=J%C3%B6rg 1 *107",
      );
    });

    it("keeps a name encoded if oned would reject one of its characters", async () => {
      for (const name of ["j%c3%b6rg%20doe", "domain%5cjo"]) {
        expect(await runDriver(`puts "ldap ${name} cn=jo 1"`)).to.equal(`0 ldap ${name} cn=jo 1`);
      }
    });

    it("passes on the driver's rejection", async () => {
      expect(await runDriver("exit(-1)")).to.equal("255 ");
    });

    it("keeps group memberships however the directory escapes commas and non-ASCII characters", async () => {
      expect(await runDriver(readFixture("ldap-driver.rb"))).to.equal(
        String.raw`0 ldap max cn=Züge\,alle cn=Muster\5C2CMax 107`,
      );
    });
  });
});
