import { expect } from "chai";
import { median, quantile } from "simple-statistics";
import { getLibraryPath } from "../../../components/util";
import {
  forceDeletionFault,
  type LeaderFault,
  listLeaderFaults,
  type FailoverTimes,
  RaftCluster,
} from "../../support/cluster/leaderFailover";
import {
  coreServices,
  lowCpuServices,
  waitForLeaderPod,
} from "../../support/cluster/replicaSettings";
import { ReplicationTraffic } from "../../support/cluster/replicationTraffic";
import { saturateLeader } from "../../support/cluster/saturation";
import { Writers } from "../../support/cluster/writers";
import { EngineProject } from "../../support/engine/engineProject";
import { readLoadBalancerIp } from "../../support/engine/planEffects";
import { getConfiguredRepository } from "../../support/image/packageRepository";
import { getImageForVersion } from "../../support/image/testImage";
import { execInPod, readJsonPath } from "../../support/kubernetes/kubectl";
import { skipBecause } from "../../support/mocha/skip";

const name = "zone-test";
const password = "A-password-of-the-zone-test";
/** Number of leader failures to inject. Each kind is injected at least once. */
const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 0);
/** The version to upgrade from. The package repository must contain it. */
const previousVersion = process.env["OPENNEBULA_TEST_FORMER_VERSION"];
const isLeaving = "test -e /run/one/raft/leaving";
/** Raises this pod's term once two others have stopped, as an election timeout on an overloaded node does. */
const deposeLeader = `until ${isLeaving}; do sleep 0.1; done
  ruby -r ${getLibraryPath("raft/control")} -r ${getLibraryPath("raft/members")} -e '
    peers = Raft::Members.new.peers
    (peers.refresh(0.3); sleep 0.1) until peers.probes_since.values.compact.count(&:down) >= 2
    Raft::Control.new(nil).postpone_election(Raft::Status.fetch("127.0.0.1").term + 1)'`;

describe("lifecycle of a front-end with several replicas", function () {
  this.timeout(900_000 + rounds * 60_000);
  const zone = new RaftCluster({ namespace: name, name });
  const traffic = new ReplicationTraffic(name);
  // The writers of all steps. Every acknowledged write must still exist at the end.
  const allWriters: Writers[] = [];
  let project: EngineProject;
  let newest: string;
  let address: string;
  let interval = 500;

  before(async function () {
    const repository = getConfiguredRepository();
    if (repository === undefined) skipBecause(this, "the oned stand-in doesn't replicate its log");
    newest = repository.version;
    project = await EngineProject.withFrontEnd(
      name,
      await getVersionConfig(previousVersion ?? newest),
    );
    await project.configureSecret("credentials.oneadminPassword", password);
    project.setInput("services", { ...lowCpuServices, ...coreServices });
    await project.configure({ "storage.datastores.accessMode": "ReadWriteMany" });
    await project.stack.up();
    address = await readLoadBalancerIp(name);
  });

  after(() => project.remove(name));

  /** Runs `work` under write load, prints the write pauses, and expects no lost writes. */
  async function whileWriting(
    step: string,
    work: (writers: Writers) => Promise<void>,
  ): Promise<void> {
    const prefix = `step-${allWriters.length}`;
    const writers = new Writers({ address, password }, { prefix, interval });
    allWriters.push(writers);
    await writers.start();
    const start = Date.now();
    await work(writers).finally(() => writers.stop());
    const pauses = writers.listPausesSince(start).map((pause) => pause.toFixed(1));
    report(
      `${step}: ${writers.acknowledged.length} writes, paused for ${pauses.join(", ") || "at most 1"} s`,
    );
    expect(await writers.findLost()).to.deep.equal([]);
  }

  /** Runs `pulumi up` under write load, and expects that no replica hangs until the kubelet kills it. */
  async function update(step: string): Promise<void> {
    const path = "{.spec.template.spec.terminationGracePeriodSeconds}";
    await whileWriting(step, async () => {
      const start = performance.now();
      await project.stack.up();
      const seconds = (performance.now() - start) / 1000;
      const gracePeriod = Number(await readJsonPath(path, "statefulset", "-n", name, name));
      expect(seconds, "the update's seconds, against a pod's grace period").to.be.below(
        gracePeriod,
      );
    });
  }

  it("scales from one replica to three", async () => {
    await project.configure({ replicas: "3" });
    await update("1 -> 3");
    await traffic.waitUntilConsistent();
  });

  it("stores no log record as federated, which would keep oned from purging it", async () => {
    const query = "SELECT COUNT(*) > 50, SUM(fed_index < 1e19) FROM logdb WHERE log_index > 0";
    expect(await zone.queryReplicas(3, query)).to.deep.equal(["1|0", "1|0", "1|0"]);
  });

  it("elects a new leader after each kind of leader failure", async () => {
    const kinds = await listLeaderFaults();
    const recoveries: [LeaderFault, FailoverTimes][] = [];
    await whileWriting("leader failures", async (writers) => {
      for (let round = 0; round < Math.max(rounds, kinds.length); round += 1) {
        const loss = kinds[round % kinds.length];
        if (loss !== undefined) recoveries.push([loss, await zone.failLeader(loss, writers)]);
      }
    });
    for (const kind of ["all", ...kinds.map(({ name }) => name)]) {
      const matching = recoveries.filter(([loss]) => kind === "all" || loss.name === kind);
      report(
        formatSummary(
          kind,
          matching.map(([, recovery]) => recovery),
        ),
      );
    }
    await traffic.waitUntilConsistent();
  });

  it("upgrades to a newer version", async function () {
    if (previousVersion === undefined) {
      skipBecause(this, "it needs OPENNEBULA_TEST_FORMER_VERSION");
    }
    await project.configure(await getVersionConfig(newest));
    await update(`${previousVersion} -> ${newest}`);
    await traffic.waitUntilConsistent();
  });

  it("stays encrypted through a rotation of the SSH host key", async () => {
    for (const hostKeyGenerations of [[1, 2], [2]]) {
      project.setInput("keyRotation", { hostKeyGenerations });
      await update(`host keys ${hostKeyGenerations.join()}`);
    }
    await traffic.waitUntilConsistent();
  });

  it("scales up to five replicas", async () => {
    // Five replicas on two CPUs commit fewer than two writes per second. More would queue up until every call times out.
    interval = 3000;
    await project.configure({ replicas: "5" });
    await update("3 -> 5");
    await traffic.waitUntilConsistent();
  });

  it("scales down to one replica while another pod leads, is saturated by writes, and is deposed", async () => {
    await whileWriting("leader change", async (writers) => {
      while ((await waitForLeaderPod({ namespace: name })) === `${name}-0`) {
        await zone.failLeader(forceDeletionFault, writers);
      }
    });
    // The Service stops routing to the leader at once, so these writers bypass it.
    const leader = await waitForLeaderPod({ namespace: name });
    const leaderAddress = await readJsonPath("{.status.podIP}", "pod", "-n", name, leader);
    const direct = new Writers(
      { address: leaderAddress, password },
      { prefix: "direct", interval },
    );
    await project.configure({ replicas: "1" });
    await direct.start();
    const [isSaturated] = await Promise.all([
      saturateLeader({ namespace: name, pod: leader, container: "oned" }, isLeaving),
      execInPod({ namespace: name, pod: `${name}-0`, container: "raft" }, deposeLeader),
      update("5 -> 1").finally(() => direct.stop()),
    ]);
    expect(isSaturated, "the leader was saturated").to.equal(true);
    expect(await direct.findLost(address)).to.deep.equal([]);
  });

  it("keeps every write after `destroy` and `up`", async () => {
    await project.stack.destroy();
    await project.stack.up();
    address = await readLoadBalancerIp(name);
    for (const writers of allWriters) expect(await writers.findLost(address)).to.deep.equal([]);
  });
});

async function getVersionConfig(version: string): Promise<Record<string, string>> {
  return { version, "image.reference": await getImageForVersion(version) };
}

function report(text: string): void {
  process.stdout.write(`      ${text}\n`);
}

/** Formats the median, 95th percentile and maximum of each recovery time. */
function formatSummary(kind: string, recoveries: readonly FailoverTimes[]): string {
  const metrics = (["leader", "writes", "follower", "ready"] as const).map((metric) => {
    const values = recoveries.map((recovery) => recovery[metric]);
    const statistics = [median(values), quantile(values, 0.95), Math.max(...values)];
    return `${metric} ${statistics.map((value) => value.toFixed(1)).join(" / ")} s`;
  });
  return `${kind}: n = ${recoveries.length}, ${metrics.join(", ")}`;
}
