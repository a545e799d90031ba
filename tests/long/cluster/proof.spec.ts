import { expect } from "chai";
import { isObject, type JsonObject, objectsAt, textAt } from "../../../cli/lib/util/json";
import { eventually } from "../../support/docker";
import type { FrontEnd } from "../../support/frontEnd";
import { kubectl } from "../../support/kubectl";
import { Remains } from "../../support/remains";
import { needRealHosts, startRealCloud, withBackups } from "./faults/realCloud";

const vxlan = `NAME=between
VN_MAD=vxlan
PHYDEV=eth0
AUTOMATIC_VLAN_ID=YES
GUEST_MTU=1450
AR=[TYPE=ETHER,SIZE=4]`;

describe("`check --all` on real hypervisors", function () {
  this.timeout(3_600_000);
  const remains = new Remains();
  let frontEnd: FrontEnd;

  before(async function () {
    await needRealHosts(this);
    ({ frontEnd } = await startRealCloud(remains, 2, withBackups));
    await frontEnd.run(`onevnet create <<<'${vxlan}'`);
    const isMade = async (): Promise<boolean> =>
      (await frontEnd.run("onebackupjob list --no-header -l NAME")) !== "";
    await eventually("there is a backup job", isMade, 300);
  });

  after(() => remains.remove());

  /** Runs a script where the command has it run. */
  function inPod(script: string): Promise<string> {
    const place = ["-n", frontEnd.namespace, frontEnd.pod, "-c", "sshd"];
    return kubectl(["exec", ...place, "--", "bash", "-c", script], { seconds: 900 });
  }

  /** What is there beside the network that the test has made. */
  function left(): Promise<string> {
    return frontEnd.run("onevm list --no-header; oneimage list --no-header; onevnet list -l NAME");
  }

  it("proves each step, and leaves nothing behind", async () => {
    const before = await left();
    const said = await inPod("/usr/local/bin/entrypoint proof | tail -n 1");
    const answer: unknown = JSON.parse(said);
    const steps = objectsAt(isObject(answer) ? answer : {}, "steps");
    const results = steps.flatMap((step) => objectsAt(step, "results"));
    const others = results.filter((one: JsonObject) => textAt(one, "state") !== "proven");
    expect(others, JSON.stringify(steps, undefined, 1)).to.deep.equal([]);
    expect(steps).to.have.length(7);
    expect(await left()).to.equal(before);
  });

  it("deletes what a killed one has left", async () => {
    const before = await left();
    await inPod("(timeout -s KILL 20 /usr/local/bin/entrypoint proof || true) &>/dev/null");
    expect(await left()).not.to.equal(before);
    await inPod("/usr/local/bin/entrypoint proof >/dev/null 2>&1");
    await eventually("nothing is left", async () => (await left()) === before, 120);
  });
});
