import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The vm-backup-job command", () => {
  const library = ScriptSandbox.forSuite();

  /** Runs the command with an `ssh` stub that prints the remote command and exits with each of these codes in turn. */
  const run = (task: string, ...codes: number[]) =>
    library.script(`
      export ROLE=vm-backup-job TMPDIR=/tmp/role OPENNEBULA_FRONT_END=one-0
      export OPENNEBULA_TASK="${task}"
      mkdir -p "$TMPDIR" /etc/opennebula/{credentials,hostkey,vm-backup}
      echo key | tee /etc/opennebula/credentials/ssh-private-key >/etc/opennebula/hostkey/ssh_host_key.pub
      echo "the settings" >/etc/opennebula/vm-backup/settings.json
      printf '%s\\n' ${codes.join(" ")} >/tmp/codes
      sleep() { :; }
      ssh() {
        local asked="\${*#*oneadmin@}" code
        [[ $asked != *true ]] || return 0
        [[ $asked != *date* ]] || exec echo 1700000000
        code=$(head -n 1 /tmp/codes)
        sed -i 1d /tmp/codes
        echo "$asked: $(cat)"
        ((code != 1)) || echo "failed: db (2): no room"
        return "$code"
      }
      export -f ssh sleep
      bash "$LIBRARY/roles/vm-backup-job"`);

  it("passes its settings to the front-end on stdin", async () => {
    const { code, stderr } = await run("settings", 0);
    expect(stderr).to.match(/one-0 \S+\/entrypoint vm-backup settings: the settings\n/);
    expect(code).to.equal(0);
  });

  it("resumes after a lost connection with the original start time", async () => {
    const { code, stderr } = await run("run", 255, 0);
    const times = [...stderr.matchAll(/vm-backup run (\d+): the settings/g)].map(
      ([, time]) => time,
    );
    // The time comes from the front-end's clock, not the Job's.
    expect(times).to.deep.equal(["1700000000", "1700000000"]);
    expect(code).to.equal(0);
  });

  it("fails with the cause that the front-end reports", async () => {
    const { code, stderr } = await run("run", 1);
    expect(stderr).to.match(/vm-backup-job: db \(2\): no room\n$/);
    expect(code).to.equal(1);
  });
});
