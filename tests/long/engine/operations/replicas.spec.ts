import { expect } from "chai";
import { waitForLeaderPod } from "../../../support/cluster/replicaSettings";
import { skipAfterFailure } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";
import {
  expectDrain,
  expectSettlement,
  killLeader,
  killTwice,
  listFaultDelays,
  useBusyCloud,
} from "./scenarios";

describe("Running operations with three replicas", function () {
  this.timeout(1_800_000);
  skipAfterFailure(this);
  const getCloud = useBusyCloud("operations-replicas", () => Promise.resolve({ replicas: 3 }));

  it("finish during an update, which names them", async () => {
    const cloud = getCloud();
    const output = await expectDrain(cloud, () => cloud.restartPods());
    expect(output).to.match(/Draining one-\d: waiting up to 300 s for VM \d+/);
  });

  it("finish while the leader is evicted", async () => {
    const cloud = getCloud();
    await expectDrain(cloud, async () => cloud.evict(await cloud.findLeader()));
  });

  const [early = 0, late = 0] = listFaultDelays(3, 2);

  it(`settle after a kill at ${late} s, and another while they settle`, () =>
    expectSettlement(getCloud(), late, () => killTwice(getCloud())));

  it(`settle after oned freezes at ${early} s, while its drivers run on`, async () => {
    const cloud = getCloud();
    const freeze = async () => {
      const leader = await cloud.findLeader();
      const runInFormer = (script: string) =>
        cloud.kubectl("exec", leader, "-c", "oned", "--", "bash", "-c", script);
      await killLeader(cloud, "STOP");
      await waitForLeaderPod(cloud.stack, leader);
      const scripts = "pgrep -f '[/]remotes/(tm|datastore)/|[d]rivers/main' || true";
      await eventually(
        "the former leader's scripts have ended",
        async () => (await runInFormer(scripts)) === "",
        25,
        1000,
      );
      expect((await cloud.check()).map(({ id }) => id).join()).to.include("interrupted-vm-");
      await runInFormer("pkill -CONT -x oned || true");
    };
    await expectSettlement(cloud, early, freeze, 2);
  });

  it("finish before a scale-down takes the leader's quorum", async () => {
    const cloud = getCloud();
    // Only the first pod stays in the Service, and it wins the election.
    const leader = await cloud.findLeader();
    if (leader !== "one-0") await cloud.kubectl("delete", "pod", leader);
    await cloud.waitForPods();
    await expectDrain(cloud, () => cloud.stack.up({ replicas: 1 }, "--skip-preview"));
  });
});
