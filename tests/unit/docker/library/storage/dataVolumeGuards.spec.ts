import { expect } from "chai";
import { BackupScripts, expectSuccess } from "../../../../support/backups/backupScripts";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("A pod with an empty database", () => {
  const library = ScriptSandbox.forSuite();
  const started = { OPENNEBULA_STARTED_MARKER: "one-started" };
  const start = (variables: NodeJS.ProcessEnv, setup = "") =>
    library.script(
      `${setup}\n. "$LIBRARY/load" storage/started-marker; reject_replaced_volume`,
      "",
      variables,
    );

  it("fails to start on a new volume if the front-end has run before", async () => {
    const { code, stderr } = await start(started);
    expect(code).to.equal(1);
    expect(stderr).to.contain("kubectl delete configmap one-started");
  });

  it("starts on the first deployment, on its original volume, and as one of several replicas", async () => {
    expectSuccess(await start({}));
    expectSuccess(await start(started, "mkdir ~/.one; echo key >~/.one/one_key"));
    expectSuccess(await start({ ...started, OPENNEBULA_REPLICAS: "3" }));
  });
});

describe("The backup passwords on the data volume", () => {
  const scripts = new BackupScripts();

  it("open the repository after the namespace and the state were lost", async () => {
    const output = await scripts.run(`
      back_up_with() {
        rm -rf /etc/opennebula/kept-passwords && mkdir /etc/opennebula/kept-passwords
        printf %s "$1" | tee /etc/opennebula/kept-passwords/only >"$REPOSITORY_SECRETS/password"
        bash "$LIBRARY/backup/back-up" >/dev/null
      }
      back_up_with first
      back_up_with second
      stat -c %a /var/lib/one/.backup-passwords
      cat /var/lib/one/.backup-passwords`);
    expect(expectSuccess(output)).to.equal("600\nfirst\nsecond\n");
    expect(output.stderr).to.contain("adding the new password to the repository");
  });
});
