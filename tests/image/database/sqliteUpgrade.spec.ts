import { expect } from "chai";
import { sqliteUpgradeScript } from "../support/databaseScripts";
import { usePod } from "../support/suiteHooks";

const dump = "before-upgrade-7.2.0-to-7.4.0.db";
const downgradeSchema = "UPDATE local_db_versioning SET version = '7.2.0'";

describe("SQLite database upgrade", () => {
  const pod = usePod({ standin: true });

  before(async () => {
    await (await pod.boot()).stop();
    await pod.asRoot(`sqlite3 /pod/data/home/one.db "${downgradeSchema}"`);
  });

  const runScript = (script: string): Promise<string[]> =>
    pod.readScriptLines(sqliteUpgradeScript + script, 16);

  it("migrates a copy and keeps the previous database as a single dump", async () => {
    const [state, files, comparison, log] = await runScript(`
      role; state; left; cmp /tmp/old.db $HOME/backups/${dump} && echo same; tail -n 1 /tmp/log`);
    expect([state, files, comparison]).to.deep.equal(["ok 2 7.4.0", `backups/${dump}`, "same"]);
    expect(log).to.match(
      /upgraded from 7\.2\.0 to 7\.4\.0; the previous version is saved in .*\.db$/,
    );
  });

  it("reports a killed migrator, leaves the database unchanged, and keeps one dump after three attempts", async () => {
    const [code, message, comparison, files] = await runScript(`
      sqlite3 $HOME/one.db "INSERT INTO user_pool VALUES (9, 'kill', '<USER/>')" && cp $HOME/one.db /tmp/with
      role || echo $?; role || role || true
      tail -n 1 /tmp/log; cmp /tmp/with $HOME/one.db && echo same; left`);
    expect([code, comparison, files]).to.deep.equal(["1", "same", `backups/${dump}`]);
    expect(message).to.match(/onedb upgrade: killed by signal 9, .* The database is as it was/);
  });
});
