import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("Stale database connections of a failed replica", () => {
  const scripts = ScriptSandbox.forSuite();

  async function close(askLive: string, onServer = true): Promise<string> {
    const { stdout } = await scripts.script(`
      . $LIBRARY/load raft/member-database
      on_server() { ${onServer}; }
      ask_live() { ${askLive}; }
      say() { :; }
      run_statements() { cat; false; }
      close_stale_connections
      echo started`);
    return stdout;
  }

  it("are killed, and oned starts even if one of them is already gone", async () => {
    expect(await close("printf 'KILL %s;\\n' 7 8")).to.equal("KILL 7;\nKILL 8;\nstarted\n");
  });

  it("don't keep oned from starting if there are none, the query fails, or the database is SQLite", async () => {
    expect(await close(":")).to.equal("started\n");
    expect(await close("false")).to.equal("started\n");
    expect(await close("echo 'KILL 7;'", false)).to.equal("started\n");
  });
});
