import { expect } from "chai";
import {
  coreServices,
  lowCpuServices,
  replicaPodNames,
  replicaTestArgs,
  waitForLeaderPod,
} from "../../support/cluster/replicaSettings";
import { saturateLeader } from "../../support/cluster/saturation";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { Writers } from "../../support/cluster/writers";
import { getConfiguredRepository } from "../../support/image/packageRepository";
import { kubectl } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { skipBecause } from "../../support/mocha/skip";
import { eventually } from "../../support/util/eventually";

describe("Three replicas under full write load", () => {
  const cleanup = new Cleanup();
  let frontEnd: TestFrontEnd;
  let writers: Writers;
  let leader: string;
  let followers: string[];

  before(async function () {
    if (getConfiguredRepository() === undefined) {
      skipBecause(this, "the oned stub doesn't replicate its log");
    }
    frontEnd = await TestFrontEnd.deploy({
      ...replicaTestArgs,
      replicas: 3,
      services: { ...lowCpuServices, ...coreServices },
    });
    cleanup.add(() => frontEnd.remove());
  });
  after(() => cleanup.run());

  beforeEach(async () => {
    leader = await waitForLeaderPod(frontEnd);
    followers = replicaPodNames.filter((pod) => pod !== leader);
    writers = new Writers(frontEnd, { interval: 5, timeout: 10 });
    await writers.start();
  });
  afterEach(async () => {
    await writers.stop();
    expect(await writers.findLost()).to.deep.equal([]);
  });

  async function whileFrozen(pods: readonly string[], work: () => Promise<void>): Promise<void> {
    const signal = (name: string) =>
      Promise.all(pods.map((pod) => frontEnd.run(`pkill -${name} -x oned`, pod)));
    await signal("STOP");
    await work().finally(() => signal("CONT"));
  }

  it("let a lagging follower catch up without a restart", async () => {
    const [follower = ""] = followers;
    const readPid = () => frontEnd.run("pgrep -ox oned", follower);
    const isCaughtUp = async () =>
      (await frontEnd.run("healthy member >&2 && echo yes || true", follower)) === "yes";
    const pid = await readPid();
    await whileFrozen([follower], async () => {
      await writers.advance(100);
      await eventually(`${follower} is behind`, async () => !(await isCaughtUp()));
    });
    await eventually(`${follower} has caught up`, isCaughtUp, 120, 1000);
    expect(await readPid()).to.equal(pid);
  });

  it("release a leader whose blocked writes hold all its connections, and log why it lost its label", async () => {
    const { namespace } = frontEnd;
    const readLog = () => kubectl(["logs", "-n", namespace, leader, "-c", "raft"]);
    const before = (await readLog()).length;
    const hasLogged = (text: string) => async () => (await readLog()).includes(text, before);
    await whileFrozen(followers, async () => {
      expect(await saturateLeader({ namespace, pod: leader, container: "oned" })).to.equal(true);
      await eventually("the writes are released", hasLogged("to release blocked writes"), 30, 1000);
      await eventually("the label is explained", hasLogged("withholding the leader label"));
    });
    await writers.advance(10);
    await frontEnd.waitUntilReady();
  });
});
