import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The site-restore-job command", () => {
  const library = ScriptSandbox.forSuite();

  /** Runs the command with an `ssh` stub that prints the request's length and exits with each of these codes in turn. */
  const run = (...codes: number[]) =>
    library.script(`
      export ROLE=site-restore-job TMPDIR=/tmp/role OPENNEBULA_FRONT_END=one-0
      mkdir -p "$TMPDIR" /etc/opennebula/{credentials,hostkey,site-restore}
      echo key | tee /etc/opennebula/credentials/ssh-private-key >/etc/opennebula/hostkey/ssh_host_key.pub
      # The request is larger than a pipe's buffer.
      printf %070000d 0 >/etc/opennebula/site-restore/request.json
      printf '%s\\n' ${codes.join(" ")} >/tmp/codes
      sleep() { :; }
      ssh() {
        local code
        [[ $* != *true ]] || return 0
        code=$(head -n 1 /tmp/codes)
        sed -i 1d /tmp/codes
        ((code == 255)) || head -n 1 | wc -c
        return "$code"
      }
      export -f ssh sleep
      bash "$LIBRARY/roles/site-restore-job"`);

  it("sends the whole request again after a lost connection, a leader change or a kill", async () => {
    const { code, stdout } = await run(255, 75, 137, 0);
    expect(stdout.match(/^\d+$/gm)).to.deep.equal(["70001", "70001", "70001"]);
    expect(code).to.equal(0);
  });

  it("fails without another attempt if the restore reports an error", async () => {
    expect((await run(1, 0)).code).to.equal(1);
  });
});
