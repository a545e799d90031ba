import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The configured oneadmin password", () => {
  const scripts = ScriptSandbox.forSuite("sqlite3", "gem:rexml/document");

  it("replaces the previous password even if an earlier start was killed midway", async () => {
    const { stdout, stderr } = await scripts.script(`
      mkdir -p ~/.one ~/.opennebula-kubernetes /etc/opennebula/credentials
      . $LIBRARY/load identity/credentials identity/password
      run_sql() { sqlite3 ~/one.db "$1"; }
      is_replicated() { false; }
      declared() { printf %s "$1" >/etc/opennebula/credentials/oneadmin-password; }
      hash=$(printf %s first-word | sha256sum | cut -d ' ' -f 1)
      run_sql "CREATE TABLE user_pool (oid INTEGER, body TEXT);
        INSERT INTO user_pool VALUES (0, '<USER><PASSWORD>$hash</PASSWORD><AUTH_DRIVER>core</AUTH_DRIVER></USER>')"
      write_secret "$AUTH" <<<oneadmin:first-word

      declared second-word
      (cmp() { exit 9; }; set_oneadmin_password full) || echo "killed: $(<"$AUTH")"
      declared third-word
      set_oneadmin_password full
      read_oneadmin_password | has_password 0 && cat "$AUTH"
      ls ~/.opennebula-kubernetes`);
    expect(stdout, stderr).to.equal("killed: oneadmin:first-word\noneadmin:third-word\n");
  });

  it("is reapplied to a database that was rolled back to before the last rotation", async () => {
    const { stdout, stderr } = await scripts.script(`
      mkdir -p ~/.one ~/.opennebula-kubernetes /etc/opennebula/credentials
      . $LIBRARY/load identity/credentials identity/serveradmin
      run_sql() { sqlite3 ~/one.db "$1"; }
      is_replicated() { false; }
      printf present >/etc/opennebula/credentials/oneadmin-password
      user() { echo "($1, '<USER><PASSWORD>$(printf %s "$3" | sha256sum | cut -d ' ' -f 1)</PASSWORD><AUTH_DRIVER>$2</AUTH_DRIVER></USER>')"; }
      database() { run_sql "DROP TABLE IF EXISTS user_pool; CREATE TABLE user_pool (oid INTEGER, body TEXT); INSERT INTO user_pool VALUES $1, $2"; }
      write_secret "$AUTH" <<<oneadmin:present
      write_secret ~/.one/sunstone_auth <<<serveradmin:daemons
      start() { (set_oneadmin_password full && repair_serveradmin_password && rotate_serveradmin_password) 2>/dev/null || echo refused; }
      login() { echo "$(printf present | has_password 0 && echo oneadmin) $(printf daemons | has_password 1 && echo serveradmin)"; }
      database "$(user 0 core former)" "$(user 1 server_cipher daemons)"; start; login
      database "$(user 0 core present)" "$(user 1 server_cipher former)"; start; login
      database "$(user 0 core other)" "$(user 1 server_cipher other)"; start`);
    expect(stdout, stderr).to.equal("oneadmin serveradmin\noneadmin serveradmin\nrefused\n");
  });
});
