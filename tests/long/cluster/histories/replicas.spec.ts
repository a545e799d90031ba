import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import {
  forceDeletionFault,
  type LeaderFault,
  listLeaderFaults,
  RaftCluster,
} from "../../../support/cluster/leaderFailover";
import { coreServices, replicaTestArgs } from "../../../support/cluster/replicaSettings";
import { Writers } from "../../../support/cluster/writers";
import { getTestImage } from "../../../support/image/testImage";
import { runJob } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipBecause } from "../../../support/mocha/skip";
import { pickRandom } from "../../../support/util/random";
import {
  abandonMigration,
  expectRunningOn,
  interruptions,
} from "../../histories/abandonedMigrations";
import type { Cloud } from "../../histories/cloud";
import { expectCheckFindsMisplacedVms } from "../../histories/misplacedVms";
import { Operator } from "../../histories/operator";
import { type Outcome, runScenarios } from "../../histories/scenarioRunner";
import { VmUsers } from "../../histories/vmUsers";
import { getSimulatedCloud, type SimulatedFrontEnd, deploySimulatedFrontEnd } from "./frontEnd";

const names = Array.from({ length: 6 }, (_, number) => `kvm${number}`);
const services = { ...replicaTestArgs.services, ...coreServices };

/** How the simulated drivers respond to the next actions of a kind. */
const driverResponses = ["failure", "silence", "3", "failure\\nfailure"] as const;
const actions = ["deploy", "migrate", "shutdown", "cancel", "save", "restore"] as const;

describe("A simulated cloud with three replicas", function () {
  this.timeout(24 * 3_600_000);
  let frontEnd: SimulatedFrontEnd;
  const remains = new Cleanup();
  let cloud: Cloud;
  let zone: RaftCluster;
  let all: readonly LeaderFault[] = [];

  before(async function () {
    if ((await getTestImage()).isStub) skipBecause(this, "the fake oned can't manage hosts");
    const showback = { costs: { cpu: 1000 } };
    frontEnd = await deploySimulatedFrontEnd({
      ...replicaTestArgs,
      services,
      showback,
      replicas: 3,
    });
    remains.add(() => frontEnd.remove());
    cloud = getSimulatedCloud(frontEnd);
    zone = new RaftCluster(frontEnd);
    // The kubelet is shared with other front-ends in the cluster.
    all = (await listLeaderFaults()).filter(({ name }) => !name.includes("kubelet"));
    await cloud.populate(names, names.length);
  });

  after(() => remains.run());

  async function runScenario(chance: () => number): Promise<Outcome> {
    const prefix = `h${Math.floor(chance() * 1e9)}`;
    const writers = new Writers(frontEnd, { prefix });
    const owners = new VmUsers(cloud, names, prefix, chance);
    const operator = new Operator(cloud);
    await writers.start();
    owners.start();
    const faults = 1 + Math.floor(chance() * 2);
    for (let fault = 0; fault < faults; fault++) {
      await cloud.setDriverResponses(
        pickRandom(actions, chance),
        pickRandom(driverResponses, chance),
      );
      await sleep(chance() * 3000);
      await zone.failLeader(pickRandom(all, chance), writers);
    }
    await owners.stop();
    await writers.stop();
    await operator.settle();
    await expectCheckFindsMisplacedVms(cloud, chance);
    expect(await writers.findLost(), "lost users").to.deep.equal([]);
    expect((await owners.findLost(operator.failedVms)).join("\n"), "lost VM actions").to.equal("");
    expect(await cloud.readSplitBrains()).to.equal("");
    expect(new Set(await zone.readUserChecksums(3)).size, "different databases").to.equal(1);
    await writers.clean();
    return { faults };
  }

  it("knows the capacity of its image datastores from the start", async () => {
    for (const id of [1, 2]) {
      expect(await cloud.call("datastore.info", id)).to.match(/<TOTAL_MB>[1-9]/);
    }
  });

  it("rolls back a migration that the previous leader recorded but never started", async () => {
    const writers = new Writers(frontEnd, { prefix: "rollback" });
    const id = await cloud.start("abandoned", "kvm0");
    await expectRunningOn(cloud, id, "kvm0");
    await abandonMigration(cloud, interruptions["the new host's capacity"], id, "kvm1");
    await writers.start();
    await zone.failLeader(forceDeletionFault, writers);
    await writers.stop();
    await writers.clean();
    await expectRunningOn(cloud, id, "kvm0");
  });

  it("loses no acknowledged change and runs no VM twice", () =>
    runScenarios("replicas", 3, runScenario));

  it("calculates the VMs' costs with the showback CronJob", async () => {
    await runJob(frontEnd.namespace, "one-showback", `showback-${Date.now()}`);
    const records = await cloud.call("vmpool.showback", -2, -1, -1, -1, -1);
    expect(records).to.match(/<CPU_COST>[\d.]*[1-9]/);
  });
});
