import { expect } from "chai";
import { Library } from "../../support/library";
import { fixture } from "../../support/projectFiles";

const table = (names: readonly string[]): string => `
  sqlite3 ~/one.db "CREATE TABLE user_pool (oid INTEGER PRIMARY KEY, name VARCHAR(128), body MEDIUMTEXT, uid INTEGER,
    gid INTEGER, owner_u INTEGER, group_u INTEGER, other_u INTEGER, UNIQUE(name));
    INSERT INTO user_pool (name, uid) VALUES ${names.map((name) => `('${name}', 0)`).join(", ")};"`;

describe("People whom a directory knows", () => {
  describe("and SQLite", () => {
    const scripts = Library.forChapter("sqlite3");

    /** Who is found by the names that people type, after oned has started twice. */
    async function found(driver: string, names: string[], typed: string[]): Promise<string> {
      const { stdout, stderr } = await scripts.script(
        `${table(names)}
        mkdir -p /etc/opennebula
        echo 'DEFAULT_AUTH = "${driver}"' >/etc/opennebula/oned.conf
        sed -i 's,/etc/one/oned.conf,/etc/opennebula/oned.conf,' $LIBRARY/login/drivers.sh
        . $LIBRARY/load login/drivers
        wait_for_oned() { :; }
        ignore_case_of_users
        ignore_case_of_users
        for each in ${typed.join(" ")}; do ask_live "SELECT name, uid FROM user_pool WHERE name = '$each'"; done`,
      );
      expect(stderr).to.equal("");
      return stdout.trim();
    }

    it("are found by capitals and small letters", async () => {
      expect(await found("ldap", ["oneadmin", "max"], ["Max", "max", "ONEADMIN", "mar"])).to.equal(
        "max 0\nmax 0\noneadmin 0",
      );
    });

    it("stay apart without LDAP, and where two names differ only in that", async () => {
      expect(await found("saml", ["max"], ["Max", "max"])).to.equal("max 0");
      expect(await found("ldap", ["max", "Max"], ["Max"])).to.equal("Max 0");
    });
  });

  describe("and OpenNebula's driver for SAML", () => {
    const scripts = Library.forChapter();

    it("get the groups that there are now, since its list of them counts as old at each start", async () => {
      const { stdout, stderr } = await scripts.script(
        `. $LIBRARY/load login/drivers
        mkdir -p /tmp/one/{remotes,home} && echo "admins: 1" >/tmp/one/home/saml_groups_1.yaml
        correct_drivers /tmp/one/remotes /tmp/one/home
        stat -c %Y /tmp/one/home/saml_groups_1.yaml && cat /tmp/one/home/saml_groups_1.yaml`,
      );
      expect(stderr).to.equal("");
      expect(stdout).to.equal("0\nadmins: 1\n");
    });
  });

  describe("and OpenNebula's driver for LDAP", () => {
    const scripts = Library.forChapter("ruby");

    /** What the driver answers to oned; the packaged one is `text`. */
    async function answer(text: string): Promise<string> {
      const { code, stdout } = await scripts.script(
        "cat >/tmp/packaged && PACKAGED=/tmp/packaged ruby /usr/local/lib/opennebula-kubernetes/login/ldap.rb",
        text,
      );
      return `${code ?? "none"} ${stdout.trim()}`;
    }

    it("keep umlauts in their names, which it encodes", async () => {
      expect(await answer('puts "ldap j%c3%b6rg+1 cn=J%C3%B6rg 1 *107"; exit')).to.equal(
        "0 ldap jörg+1 cn=J%C3%B6rg 1 *107",
      );
    });

    it("are refused as it refuses them", async () => {
      expect(await answer("exit(-1)")).to.equal("255 ");
    });

    it("keep their groups, however the directory writes commas and umlauts", async () => {
      expect(await answer(fixture("ldap-driver.rb"))).to.equal(
        String.raw`0 ldap max cn=Züge\,alle cn=Muster\5C2CMax 107`,
      );
    });
  });
});
