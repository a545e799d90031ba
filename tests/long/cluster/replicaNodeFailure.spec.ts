import { expect } from "chai";
import { getLoadBalancerSkipReason } from "../../support/cluster/loadBalancer";
import { serverDescription } from "../../support/cluster/replicaSettings";
import { getTestbedSkipReason } from "../../support/hosts/testbed";
import { Cleanup } from "../../support/mocha/cleanup";
import { skipBecause } from "../../support/mocha/skip";
import { createFault } from "../../support/nodeFaults/faults";
import { Scenario } from "../../support/nodeFaults/scenario";

// This also runs with stub packages and on kind. faults/nodes.spec.ts has more faults, and time limits.
describe(`three replicas of ${serverDescription} on three nodes`, () => {
  const remains = new Cleanup();
  let scenario: Scenario;

  before(async function () {
    const gap = getTestbedSkipReason() ?? getLoadBalancerSkipReason();
    if (gap !== undefined) skipBecause(this, gap);
    scenario = await Scenario.start(remains);
  });
  after(() => remains.run());

  it("move writes and UDP monitoring to a new leader after a power failure, and take the node back", async () => {
    const { frontEnd, replicas } = scenario;
    const lost = await replicas.waitForLeader();
    const fault = { ...createFault({ outage: "power failure", role: "leader" }), downSeconds: 0 };

    await scenario.inject(fault, async () => {
      const { name } = await replicas.waitForLeader([lost.name]);
      const status = await frontEnd.run("cat /run/one/raft/status.json", name);
      expect(JSON.parse(status)).to.include({ role: "leader", writable: true });
    });
  });

  it("lose no acknowledged write in that failure", async function () {
    if (scenario.frontEnd.image.isStub) skipBecause(this, "the stub oned doesn't replicate");
    expect(await scenario.findLostWrites()).to.deep.equal([]);
    expect(scenario.writes.outdatedReads).to.deep.equal([]);
  });
});
