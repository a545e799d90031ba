import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { encodeMonitorMessage } from "../../../outside-host/monitorMessages";
import { waitForLeaderPod } from "../../../support/cluster/replicaSettings";
import { ReplicationTraffic } from "../../../support/cluster/replicationTraffic";
import { readLoadBalancerIp } from "../../../support/engine/planEffects";
import { UpgradedCloud } from "../../../support/engine/upgradedCloud";
import { MonitoringProxy } from "../../../support/hosts/monitoringProxy";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { releaseWithoutTls } from "../../../support/image/release";
import { execInPod, forceDeletePod, kubectl } from "../../../support/kubernetes/kubectl";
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
describe("An upgrade of three replicas and their hosts from a release without TLS", function () {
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
  let [declared, undeclared, absent]: KvmHost[] = [];
  const listServers = () => [declared, undeclared, absent].filter((server) => server !== undefined);

  before(async function () {
    await requireRealHosts(this);
    declared = await addServer(remains, 0, createDatastoreDirectory());
    undeclared = await addServer(remains, 1, createDatastoreDirectory());
    absent = await addServer(remains, 2, createDatastoreDirectory());
  });

  const cloud = UpgradedCloud.forSuite(name, releaseWithoutTls, {
    replicas: "3",
    encryptMonitoring: "true",
  });

  before(async () => {
    const [first, second, third] = listServers() as [KvmHost, KvmHost, KvmHost];
    const enrolCommand: unknown = (await cloud.project.stack.outputs())["enrolCommand"]?.value;
    for (const server of listServers()) await server.runAsRoot(String(enrolCommand));
    const bmc = new FakeBmc(new Map([[first.host.name, first]]));
    remains.add(() => bmc.close());
    const powerControl = {
      redfish: await bmc.listen(getWorkstationAddress()),
      system: first.host.name,
    };
    const hypervisors = [{ ...first.toHypervisorArgs(), powerControl }, third.toHypervisorArgs()];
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
  async function updateWhileWatching(): Promise<string> {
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
      const { output, pauseSeconds } = await cloud.updateWhileWriting();
      expect(pauseSeconds).to.be.below(maxPauseSeconds);
      await expectReportingHosts();
      return output;
    } finally {
      update.isRunning = false;
      await watching;
      expect([...states], "only RUNNING").to.deep.equal(["3"]);
    }
  }

  const readDeclaredHost = (path: string) =>
    run(`onehost show ${declared?.host.name} -x | xmllint --xpath 'string(/HOST/${path})' -`);
  const readForgedValue = () => readDeclaredHost("TEMPLATE/EMULATOR_CPUS");

  async function forge(): Promise<void> {
    // Hosts are created in parallel, so their IDs don't follow the order of the list.
    const id = Number(await readDeclaredHost("ID"));
    const message = encodeMonitorMessage("SYSTEM_HOST", id, `EMULATOR_CPUS=${Date.now()}`);
    await undeclared?.host.send(await readLoadBalancerIp(name), 4124, message, "tcp");
  }

  it("starts with a port that accepts forged reports", async () => {
    await forge();
    await eventually("the forged value is stored", async () => (await readForgedValue()) !== "");
  });

  it("starts with oneadmin's password on the network", async () => {
    expect(await traffic.listPlaintextPods()).to.deep.equal(traffic.pods);
    expect(await traffic.capture(cloud.password)).to.contain(cloud.password);
  });

  it("migrates declared and undeclared hosts in one update, while another host is down", async () => {
    await absent?.loseNetwork();
    await cloud.useCurrentRelease();
    await updateWhileWatching();
    const proxy = new MonitoringProxy(await findLeader());
    const [{ dropped }, stored] = [await proxy.readStatus(), await readForgedValue()];
    await forge();
    await eventually(
      "the forged report is dropped",
      async () =>
        ((await proxy.readStatus()).dropped["unsealed"] ?? 0) > (dropped["unsealed"] ?? 0),
    );
    expect(await readForgedValue()).to.equal(stored);
    const check = await execInPod(
      { ...(await findLeader()), container: "sshd" },
      "entrypoint check",
    );
    expect(check).to.contain(`"host-attributes-${declared?.host.name}"`);
  });

  it("sends no call in plaintext, including forwarded calls and `onezone show`", async () => {
    await traffic.waitUntilEncrypted();
    const packets = await traffic.capture(cloud.password);
    expect(packets).to.contain(".2636: ");
    expect(packets).not.to.match(new RegExp(`${cloud.password}|methodCall|\\.2635: `));
  });

  it("migrates the other host when it returns", async () => {
    await absent?.restore();
    const isSealing = async () =>
      (
        await absent?.runAsRoot("cat /proc/$(pgrep -of '[m]onitord-client.rb')/environ || true")
      )?.includes("ONE_MONITOR_KEY") === true;
    await eventually("its agent has a key", isSealing, 300, 3000);
    await eventually(
      "all hosts are monitored",
      async () => !/init|err/.test(await run("onehost list")),
      120,
      2000,
    );
  });

  it("accepts the same keys on a new leader, and doesn't reopen the plaintext port for the new pod", async () => {
    const [leader, since] = [await findLeader(), new Date()];
    await forceDeletePod(leader);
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
    const ready = ["--for=condition=Ready", "--timeout=300s", `pod/${leader.pod}`];
    await kubectl(["wait", "-n", name, ...ready], { seconds: 330 });
    expect(await traffic.readLogs(since)).not.to.contain("unencrypted");
  });

  it("rolls back to the previous image, with warnings, and forward again", async () => {
    await cloud.usePreviousImage();
    expect(await updateWhileWatching())
      .to.contain("doesn't authenticate monitoring data")
      .and.contain("doesn't encrypt replication");
    await cloud.useCurrentRelease();
    await updateWhileWatching();
    await traffic.waitUntilEncrypted();
  });
});
