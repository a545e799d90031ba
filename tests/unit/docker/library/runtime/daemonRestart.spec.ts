import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("A sidecar service that keeps exiting", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  /**
   * Returns the restart delays and the last failure. The container is stopped at the maximum delay, or at the fourth if
   * `steadySeconds` is 0.
   */
  async function collectDelays(steadySeconds: number): Promise<string[]> {
    const { code, stdout, stderr } = await scripts.script(
      `
      sed -i 's/^daemon /gate=; start() { echo "no such file" >\\&2; exit 3; }; &/' $LIBRARY/roles/oneflow
      sleep() {
        echo "$1" >>/tmp/pauses
        [[ $1 == 60 || $(wc -l </tmp/pauses) == 4 && $OPENNEBULA_STEADY_SECONDS == 0 ]] || return 0
        kill -TERM $$
        exec sleep 20 >/dev/null 2>&1
      }
      export -f sleep
      bash $LIBRARY/roles/oneflow
      cat /tmp/pauses /tmp/ended`,
      "",
      {
        ROLE: "oneflow",
        OPENNEBULA_ON_FAILURE: "warn",
        OPENNEBULA_STEADY_SECONDS: String(steadySeconds),
      },
    );
    expect(code, stderr).to.equal(0);
    return stdout.trim().split("\n");
  }

  it("restarts with exponential backoff, and records the cause", async () => {
    const [last, ...before] = (await collectDelays(300)).reverse();
    expect(before.reverse()).to.deep.equal(["1", "2", "4", "8", "16", "32", "60"]);
    expect(last).to.match(/^exited 7 times, last at [-\dT:]+Z with code 3: no such file$/);
  });

  it("restarts after 1 second if it had been running steadily", async () => {
    expect((await collectDelays(0)).slice(0, -1)).to.deep.equal(["1", "1", "1", "1"]);
  });
});

describe("A sidecar service of a replica", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  it("starts again in its container if the pod is reelected while the service stops", async () => {
    const { code, stderr } = await scripts.script(
      `
      touch /run/one/leader
      serve() {
        [[ ! -e /tmp/started ]] || exit 7
        trap 'touch /run/one/leader; exit 143' TERM
        touch /tmp/started && rm /run/one/leader
        sleep 60 & wait
      }
      export -f serve
      sed -i 's/^daemon /gate=; start() { serve; }; &/' $LIBRARY/roles/oneflow
      bash $LIBRARY/roles/oneflow`,
      "",
      { ROLE: "oneflow", OPENNEBULA_REPLICAS: "3" },
    );
    expect(code, `the exit code of the second start\n${stderr}`).to.equal(7);
  });
});
