import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { waitForLeaderPod } from "../../../support/cluster/replicaSettings";
import { ReplicationTraffic } from "../../../support/cluster/replicationTraffic";
import { captureFailure } from "../../../support/engine/engineProject";
import { UpgradedCloud } from "../../../support/engine/upgradedCloud";
import { MonitoringProxy } from "../../../support/hosts/monitoringProxy";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { previousRelease } from "../../../support/image/release";
import { execInPod, forceDeletePod, readJsonPath } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { useTools } from "../../../support/mocha/tools";
import { eventually } from "../../../support/util/eventually";
import { FakeBmc } from "../../cluster/faults/fakeBmc";
import { hostDriver, type KvmHost } from "../../cluster/faults/kvmHost";
import {
  addServer,
  createDatastoreDirectory,
  requireRealHosts,
} from "../../cluster/faults/realCloud";
import { Guests } from "./guests";

const name = "release-upgrade";
/** Longer than any leader change on a busy machine, and shorter than the restart of a pod that quorum depends on. */
const maxPauseSeconds = 15;

// The tests share one deployment and run in order.
describe("An upgrade of three replicas and their hosts from the previous release", function () {
  this.timeout(1_800_000);
  useTools("tcpdump");
  const traffic = new ReplicationTraffic(name);
  const remains = new Cleanup();
  const findLeader = async () => ({
    namespace: name,
    pod: await waitForLeaderPod({ namespace: name }),
    container: "oned",
  });
  const run = async (script: string) => execInPod(await findLeader(), script);
  const guests = new Guests(run, "NETWORK=YES");
  let [declared, undeclared]: KvmHost[] = [];
  const listServers = () => [declared, undeclared].filter((server) => server !== undefined);

  before(async function () {
    await requireRealHosts(this);
    declared = await addServer(remains, 0, createDatastoreDirectory());
    undeclared = await addServer(remains, 1, createDatastoreDirectory());
  });

  const cloud = UpgradedCloud.forSuite(name, previousRelease, {
    replicas: "3",
    encryptMonitoring: "true",
  });

  before(async () => {
    const [first, second] = listServers() as [KvmHost, KvmHost];
    const enrolCommand: unknown = (await cloud.project.stack.outputs())["enrolCommand"]?.value;
    for (const server of listServers()) await server.runAsRoot(String(enrolCommand));
    const bmc = new FakeBmc(new Map([[first.host.name, first]]));
    remains.add(() => bmc.close());
    const powerControl = {
      redfish: await bmc.listen(getWorkstationAddress()),
      system: first.host.name,
    };
    const hypervisors = [{ ...first.toHypervisorArgs(), powerControl }];
    cloud.project.setInput("hypervisors", hypervisors);
    cloud.project.setInput("recovery", {});
    await cloud.project.stack.up();
    await run(`onehost create ${second.host.address} -i ${hostDriver} -v ${hostDriver}`);
    await eventually(
      "all hosts are monitored",
      async () => !/init|err/.test(await run("onehost list")),
      300,
      2000,
    );
    await guests.prepare(first);
    await guests.start(first);
    await guests.start(second, second.host.address);
  });

  after(() => remains.run());

  /** Waits for new metrics of both VMs, sooner than onemonitord would restart a silent agent. */
  async function expectReportingHosts(): Promise<void> {
    for (const vm of [0, 1]) {
      const since = Date.now() / 1000;
      const isFresh = async () => Number(await guests.read(vm, "MONITORING/TIMESTAMP")) > since;
      await eventually(`VM ${vm} has new metrics`, isFresh, 90, 5000);
    }
    expect(declared?.isOn, "the host wasn't fenced").to.equal(true);
  }

  /** Runs an update while a client writes, and asserts that quorum holds and the VMs stay RUNNING throughout. */
  async function updateWhileWatching(): Promise<void> {
    const states = new Set<string>();
    const access = { ...(await cloud.getAccess()), seconds: 5 };
    const update = { isRunning: true };
    const watch = async () => {
      while (update.isRunning) {
        // There is no answer during a leader change.
        const pool = await callAsOneadmin(access, "vmpool.info", -2, -1, -1, -1).catch(() => "");
        for (const state of pool.match(/(?<=<LCM_STATE>)\d+/g) ?? []) states.add(state);
        await sleep(1000);
      }
    };
    const watching = watch();
    try {
      const { pauseSeconds } = await cloud.updateWhileWriting();
      expect(pauseSeconds).to.be.below(maxPauseSeconds);
      await expectReportingHosts();
    } finally {
      update.isRunning = false;
      await watching;
      expect([...states], "only RUNNING").to.deep.equal(["3"]);
    }
  }

  it("refuses that release's image before any pod stops", async () => {
    const readPods = () =>
      readJsonPath("{.items[*].metadata.uid}", "pod", "-n", name, ...traffic.pods);
    const pods = await readPods();
    await cloud.useCurrentRelease();
    await cloud.usePreviousImage();
    expect(await captureFailure(() => cloud.project.stack.up()))
      .to.contain("wasn't built from this version")
      .and.contain("docker build");
    expect(await readPods()).to.equal(pods);
  });

  it("loses no write, and opens no plaintext port meanwhile", async () => {
    await cloud.useCurrentRelease();
    const logs = traffic.followLogs();
    await updateWhileWatching();
    expect(await logs).not.to.contain("unencrypted");
  });

  it("sends no call in plaintext, including forwarded calls and `onezone show`", async () => {
    await traffic.waitUntilConsistent();
    const packets = await traffic.capture(cloud.password);
    expect(packets).to.contain(".2636: ");
    expect(packets).not.to.match(new RegExp(`${cloud.password}|methodCall|\\.2635: `));
  });

  it("accepts the same keys on a new leader", async () => {
    await forceDeletePod(await findLeader());
    await eventually(
      "a leader answers",
      () =>
        run("onevm list").then(
          () => true,
          () => false,
        ),
      120,
      1000,
    );
    await expectReportingHosts();
    const { dropped } = await new MonitoringProxy(await findLeader()).readStatus();
    expect(dropped["invalid_seal"]).to.equal(0);
  });
});
