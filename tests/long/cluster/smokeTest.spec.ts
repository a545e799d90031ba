import { expect } from "chai";
import { isObject, type JsonObject, getObjects, getString } from "../../../cli/lib/util/json";
import type { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { eventually } from "../../support/image/docker";
import { kubectl } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { requireRealHosts, startRealCloud, withBackups } from "./faults/realCloud";

const vxlan = `NAME=between
VN_MAD=vxlan
PHYDEV=eth0
AUTOMATIC_VLAN_ID=YES
GUEST_MTU=1450
AR=[TYPE=ETHER,SIZE=4]`;

describe("`check --all` on real KVM hosts", function () {
  this.timeout(3_600_000);
  const remains = new Cleanup();
  let frontEnd: TestFrontEnd;

  before(async function () {
    await requireRealHosts(this);
    ({ frontEnd } = await startRealCloud(remains, 2, withBackups));
    await frontEnd.run(`onevnet create <<<'${vxlan}'`);
    const hasBackupJob = async (): Promise<boolean> =>
      (await frontEnd.run("onebackupjob list --no-header -l NAME")) !== "";
    await eventually("there is a backup job", hasBackupJob, 300);
  });

  after(() => remains.run());

  /** Runs a script in the container that the CLI uses. */
  function runInPod(script: string): Promise<string> {
    const target = ["-n", frontEnd.namespace, frontEnd.pod, "-c", "sshd"];
    return kubectl(["exec", ...target, "--", "bash", "-c", script], { seconds: 900 });
  }

  /** Lists the VMs, images and networks. */
  function listResources(): Promise<string> {
    return frontEnd.run("onevm list --no-header; oneimage list --no-header; onevnet list -l NAME");
  }

  it("passes every step of the smoke test and leaves nothing behind", async () => {
    const before = await listResources();
    const output = await runInPod("/usr/local/bin/entrypoint proof | tail -n 1");
    const report: unknown = JSON.parse(output);
    const steps = getObjects(isObject(report) ? report : {}, "steps");
    const results = steps.flatMap((step) => getObjects(step, "results"));
    const failures = results.filter(
      (result: JsonObject) => getString(result, "state") !== "proven",
    );
    expect(failures, JSON.stringify(steps, undefined, 1)).to.deep.equal([]);
    expect(steps).to.have.length(7);
    expect(await listResources()).to.equal(before);
  });

  it("removes the leftovers of a killed run", async () => {
    const before = await listResources();
    await runInPod("(timeout -s KILL 20 /usr/local/bin/entrypoint proof || true) &>/dev/null");
    expect(await listResources()).not.to.equal(before);
    await runInPod("/usr/local/bin/entrypoint proof >/dev/null 2>&1");
    await eventually("nothing is left", async () => (await listResources()) === before, 120);
  });
});
