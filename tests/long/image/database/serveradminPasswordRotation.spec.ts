import { expect } from "chai";
import { passwordRotationScript } from "../../../image/support/databaseScripts";
import { usePod } from "../../../image/support/suiteHooks";

describe("serveradmin password rotation", () => {
  const pod = usePod();

  before(async () => {
    await (await pod.boot()).stop();
    await pod.complete("prepare", { OPENNEBULA_SERVERADMIN_GENERATION: "2" });
  });

  const runScript = (script: string): Promise<string[]> =>
    pod.readScriptLines(passwordRotationScript + script);

  it("updates the database and every credential file once per generation", async () => {
    const states = await runScript("state; role; state; role; state");
    expect(states).to.deep.equal(["same 1 old serveradmin.next", "same 1 new 2", "same 1 new 2"]);
  });

  it("fails with an explanation if the password was changed manually", async () => {
    const [message] = await runScript(`
      sqlite3 $HOME/one.db "UPDATE user_pool SET body = replace(body, 'CDATA[', 'CDATA[0') WHERE oid = 1"
      role || tail -n 1 /tmp/log`);
    expect(message).to.contain("the password or auth driver doesn't match");
  });

  it("delays the services that log in as serveradmin", async () => {
    const onegate = await pod.start("onegate");
    const readLog = async (): Promise<string> => onegate.log();
    for (let log = ""; !log.includes("the new serveradmin password");) log = await readLog();
    await pod.complete("database", { OPENNEBULA_SERVERADMIN_GENERATION: "2" });
    await onegate.waitUntilHealthy("onegate");
  });
});
