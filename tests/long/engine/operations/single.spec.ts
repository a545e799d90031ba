import { expect } from "chai";
import { pushDatabaseImage } from "../../../support/image/auxiliaryImages";
import { skipAfterFailure } from "../../../support/mocha/skip";
import { expectSettlementAfterDroppedWrites } from "./droppedWrites";
import { expectResumedService } from "./lostStep";
import { expectLateSettlement } from "./moments";
import {
  expectDrain,
  expectSettlement,
  killLeader,
  killTwice,
  listFaultDelays,
  seed,
  useBusyCloud,
} from "./scenarios";
import { expectStartBesideLastStop } from "./sharedBridge";
import { expectNoInterference } from "./slowdowns";

describe("Running operations with one replica and the bundled database", function () {
  this.timeout(1_800_000);
  skipAfterFailure(this);
  const getCloud = useBusyCloud("operations-single", async () => ({
    database: { bundled: { reference: await pushDatabaseImage(), size: "1Gi" } },
  }));

  it("can be repeated with every storage driver of the image", async () => {
    const script = `require "/usr/local/lib/opennebula-kubernetes/operations/vm"
      include Operations::Guards
      actions = [*Operations::VmRules::TRANSFER_ACTIONS.values.flatten, "mv"]
      p Dir.glob("tm/*", base: REMOTES).grep_v(/\\./).to_h { [_1, find_unguarded([_1], actions)] }.compact`;
    expect(await getCloud().run(`ruby -e '${script}'`)).to.equal("{}");
  });

  it("resume a service whose step OneFlow has lost, when only oned restarts", () =>
    expectResumedService(getCloud()));

  it("start a VM while the last other VM leaves its bridge", () =>
    expectStartBesideLastStop(getCloud()));

  it("settle without a restart after the database has rejected their next states", () =>
    expectSettlementAfterDroppedWrites(getCloud()));

  it("finish during an update, which names them", async () => {
    const cloud = getCloud();
    const output = await expectDrain(cloud, () => cloud.restartPods());
    expect(output).to.match(/Draining one-0: waiting up to 300 s for VM \d+/);
  });

  it("finish while the front-end and the database are evicted", async () => {
    const cloud = getCloud();
    await expectDrain(cloud, () =>
      Promise.all(["one-database-0", "one-0"].map((pod) => cloud.evict(pod))),
    );
  });

  const [early = 0, late = 0] = listFaultDelays(1, 2);

  it(`settle after a kill at ${early} s, and another while they settle`, () =>
    expectSettlement(getCloud(), early, () => killTwice(getCloud())));

  it(`settle after a kill at ${late} s`, () =>
    expectSettlement(getCloud(), late, () => killLeader(getCloud())));

  it("settle when libvirt has already done their work, or get a remedy", () =>
    expectLateSettlement(getCloud()));

  it(`are left alone while the hosts, the database and oned are only slow, with seed ${seed}`, () =>
    expectNoInterference(getCloud(), seed));

  it("are named when the drain expires, and settle", async () => {
    const cloud = getCloud();
    await cloud.stack.up({ drainTimeoutSeconds: 5 }, "--skip-preview");
    const update = async () => {
      expect(await cloud.restartPods()).to.match(/warning: Draining one-0: interrupting VM \d+/);
    };
    await expectSettlement(cloud, 0, update, 1);
  });
});
