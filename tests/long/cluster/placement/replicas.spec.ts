import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import {
  coreServices,
  replicaTestArgs,
  waitForLeaderPod,
} from "../../../support/cluster/replicaSettings";
import { kubectl } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { running } from "../../histories/cloud";
import { requireRealHosts } from "../faults/realCloud";
import { PlacementCloud } from "./cloud";
import { poll } from "./tenant";

describe("VM placement with three replicas", function () {
  this.timeout(1_500_000);
  const remains = new Cleanup();
  let cloud: PlacementCloud;

  before(async function () {
    await requireRealHosts(this);
    const services = { ...replicaTestArgs.services, ...coreServices };
    cloud = await PlacementCloud.deploy(remains, { ...replicaTestArgs, services, replicas: 3 });
    await cloud.addHosts(100);
  });
  after(() => remains.run());

  async function replaceLeader(
    started: number,
    stop: (pod: string) => Promise<unknown>,
  ): Promise<void> {
    await poll(
      "more VMs run",
      async () => (await cloud.countVms("lcm_state = 3")) >= started,
      300,
      250,
    );
    const leader = await waitForLeaderPod(cloud.frontEnd);
    expect(await cloud.countVms("state = 1")).to.be.above(100);
    await stop(leader);
    await waitForLeaderPod(cloud.frontEnd, leader);
  }

  it("starts a burst of 1,000 VMs across a handover and a crash of the leader, each once", async () => {
    const { frontEnd, admin } = cloud;
    const runOnLeader = async (script: string) =>
      frontEnd.run(script, await waitForLeaderPod(frontEnd));
    const pause = () => runOnLeader("touch -d '1 hour' /run/one/placement-paused");
    const resume = () => runOnLeader("rm /run/one/placement-paused");
    await pause();
    const ids = await cloud.createVms(1000);
    await resume();
    await replaceLeader(100, (pod) =>
      kubectl(["delete", "pod", "-n", frontEnd.namespace, pod, "--wait=false"]),
    );
    // The crash must leave a quorum, and VMs to place.
    await pause();
    await sleep(10_000);
    await frontEnd.waitUntilReady();
    await resume();
    await replaceLeader(400, (pod) => frontEnd.run("pkill -KILL -x oned", pod));
    await poll(
      "no VM is pending",
      async () => (await cloud.countVms("state = 1")) === 0,
      600,
      1000,
    );
    await sleep(10_000);

    // The reconciler can't inspect simulated hosts, so the test settles the starts that were in flight.
    const places = await admin.readPlacement();
    const interrupted = (await admin.listVms()).filter(({ state }) => state !== running);
    expect(interrupted.length).to.be.below(100);
    for (const { id, state } of interrupted) {
      if (state === "3/0") {
        await admin.call("vm.recover", id, 4);
        await cloud.tenant.waitForVm(id, "3/15");
      }
      await admin.call("vm.recover", id, places.get(id) || state === "3/0" ? 1 : 2);
    }
    await cloud.waitUntilRunning(ids, 60);
    expect(await admin.readSplitBrains()).to.equal("");
    expect(await admin.listMismatches()).to.deep.equal([]);
  });
});
