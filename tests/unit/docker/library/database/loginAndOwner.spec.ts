import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** A database server that accepts this front-end. Upper-case variables change its answers. */
const prelude = `
  export OPENNEBULA_DB_HOST=server
  . $LIBRARY/load database/check database/ownership
  mkdir $HOME/.one
  echo key >$HOME/.one/one_key
  ONED_TLS=false PLAIN_LOGIN=true TLS_LOGIN=true OWNER=ours SAME_PASSWORD=true
  uses_mysql() { true; }
  cause() { echo denied; }
  is_oned_using_tls() { $ONED_TLS; }
  client() { if [[ $2 == --skip-ssl ]]; then $PLAIN_LOGIN; else $TLS_LOGIN; fi; }
  has_table() { [[ -n $OWNER ]]; }
  run_sql() { echo $OWNER; }
  get_cloud_id() { echo ours; }
  matches_serveradmin() { $SAME_PASSWORD; }
`;

describe("The login and owner checks of a database server", () => {
  const scripts = ScriptSandbox.forSuite();

  for (const [title, situation, message] of [
    ["accept our database after a password change", "SAME_PASSWORD=false", "accepted"],
    ["reject another owner", "OWNER=theirs", "belongs to another front-end"],
    ["recognize an unmarked database by its password", "OWNER=", "accepted"],
    ["reject any other unmarked database", "OWNER= SAME_PASSWORD=false", "another front-end"],
    ["report that the server requires TLS", "PLAIN_LOGIN=false", "requires TLS"],
    ["accept that server if oned uses TLS", "PLAIN_LOGIN=false ONED_TLS=true", "accepted"],
    ["don't blame TLS if every login fails", "PLAIN_LOGIN=false TLS_LOGIN=false", "accepted"],
  ] as const) {
    it(title, async () => {
      const { stderr } = await scripts.script(`${prelude}${situation}
        try_login
        check_database_owner
        say accepted`);
      expect(stderr).to.include(message);
    });
  }
});
