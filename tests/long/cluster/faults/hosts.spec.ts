import { closeSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import {
  coreServices,
  replicaTestArgs,
  waitForLeaderPod,
} from "../../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import { getWorkstationAddress, getFirstNodeAddress } from "../../../support/hosts/testbed";
import { forceDeletePod, kubectl } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { eventually } from "../../../support/util/eventually";
import { sampleRandom } from "../../../support/util/random";
import { Cloud, disabled, offline, running } from "../../histories/cloud";
import { type Outcome, runScenarios } from "../../histories/scenarioRunner";
import { DiskMonitor } from "./diskMonitor";
import {
  summarizeTimings,
  formatTiming,
  type FailoverTiming,
  readFailoverTimings,
  readRecoveryLog,
} from "./failoverTimings";
import { FakeBmc, waitForFencingTests } from "./fakeBmc";
import { injectHostFault, type InjectedFault } from "./hostFaults";
import type { KvmHost } from "./kvmHost";
import { addServer, createDatastoreDirectory, requireRealHosts } from "./realCloud";

const hostCount = 4;
const vmCount = hostCount + 2;
/** Seconds between a host's VM probes. Each probe starts Ruby, and all hosts share the same CPUs. */
const probes = { STATE_VM: "60", EXEC_VM: "60", MONITOR_VM: "120" };
const template = `DISK=[TYPE=fs,FORMAT=raw,SIZE=1,DEV_PREFIX=vd]
OS=[ARCH=x86_64,MACHINE=pc]
FEATURES=[ACPI=yes,GUEST_AGENT=no]`;

describe("Real hypervisors that fail, with `recovery` enabled,", function () {
  this.timeout(24 * 3_600_000);
  const remains = new Cleanup();
  const servers = new Map<string, KvmHost>();
  let shared: string;
  const timings = new Map<string, FailoverTiming[]>();
  let frontEnd: TestFrontEnd;
  let cloud: Cloud;
  let diskMonitor: DiskMonitor | undefined;
  const disks = (): DiskMonitor => requireInitialized(diskMonitor);

  before(async function () {
    await requireRealHosts(this);
    shared = createDatastoreDirectory();
    for (let number = 0; number < hostCount; number++) {
      const server = await addServer(remains, number, shared);
      servers.set(server.host.name, server);
    }
    const controller = new FakeBmc(servers);
    remains.add(() => controller.close());
    await deploy(await controller.listen(getWorkstationAddress()));
    await createVms();
  });

  after(() => remains.run());

  async function deploy(redfish: string): Promise<void> {
    const hypervisors = [...servers.values()].map((server) => ({
      ...server.toHypervisorArgs(),
      powerControl: { redfish, system: server.host.name },
    }));
    const { services: little, ...volumes } = replicaTestArgs;
    // The recovery watch runs in the sshd container.
    const services = { ...little, ...coreServices, sshd: {} };
    const settings = Object.entries(probes).map(([name, value]) => ({
      file: "/etc/one/monitord.conf",
      path: `PROBES_PERIOD/${name}`,
      value,
    }));
    const declared = { ...volumes, services, settings, hypervisors, replicas: 3, recovery: {} };
    frontEnd = await TestFrontEnd.deploy(declared);
    remains.add(() => frontEnd.remove());
    await frontEnd.waitForEnrollment();
  }

  /** Creates VMs that continuously write to their disks. */
  async function createVms(): Promise<void> {
    const { address = "", password } = frontEnd;
    const check = async (): Promise<string> =>
      frontEnd.run("entrypoint check", await waitForLeaderPod(frontEnd));
    cloud = new Cloud({ address, password, template, run: () => Promise.resolve(""), check });
    await cloud.populate([...servers.keys()], vmCount);
    await eventually("all VMs run", async () => (await listUnrecovered([])).length === 0, 300);
    const [{ host }] = [...servers.values()] as [KvmHost];
    const guest = readFileSync(join(host.root, "usr/share/guest"));
    const files = new Map<number, string>();
    for (const { id } of await cloud.listVms()) {
      const path = join(shared, String(cloud.datastore), String(id), "disk.0");
      const file = openSync(path, "r+");
      writeSync(file, guest);
      closeSync(file);
      files.set(id, path);
    }
    diskMonitor = new DiskMonitor(files);
    remains.add(disks().close);
    await eventually("all VMs write", rebootIdleVms, 120, 8000);
    await waitForFencingTests(hostCount, () => cloud.call("hostpool.info"));
  }

  /** Returns true if all VMs write. Reboots the others, which may have booted before the guest was on their disk. */
  async function rebootIdleVms(): Promise<boolean> {
    const { silent } = disks();
    for (const id of silent) await cloud.call("vm.action", "reboot-hard", id);
    return silent.length === 0;
  }

  /** Lists the VMs that aren't running, or are on one of these hosts. */
  async function listUnrecovered(dead: readonly string[]): Promise<number[]> {
    const all = await cloud.listVms();
    return all
      .filter(({ state, host }) => state !== running || dead.includes(host))
      .map(({ id }) => id);
  }

  async function settle(struck: readonly InjectedFault[]): Promise<void> {
    const isOver = async (): Promise<boolean> => {
      // A host with a transient fault may be fenced just now.
      if (struck.some(({ server }) => server.isPoweringOff)) return false;
      const dead = struck.filter(({ server, isLost }) => isLost || !server.isOn);
      const names = dead.map(({ server }) => server.host.name);
      const out = (await cloud.listHosts()).filter(
        ({ name, state }) => names.includes(name) && state === offline,
      );
      return (
        out.length === dead.length &&
        disks().silent.length === 0 &&
        (await listUnrecovered(names)).length === 0
      );
    };
    const what = struck.map(({ server, text }) => `${server.host.name} lost ${text}`).join("; ");
    await eventually(`all VMs write again after ${what}`, isOver, 300);
  }

  async function restoreHosts(struck: readonly InjectedFault[]): Promise<void> {
    for (const { server } of struck) await server.start();
    await cloud.enable([...servers.keys()]);
    expect(await cloud.runCheck(), "findings of `check`").to.deep.equal([]);
  }

  async function runScenario(chance: () => number): Promise<Outcome> {
    const before = await cloud.listVms();
    const busy = [...new Set(before.map(({ host }) => host))];
    const victims = sampleRandom(busy, chance() < 0.3 ? 2 : 1, chance);
    const surroundings = { frontEnd: getFrontEndNetworks(), killLeader };
    const struck = await Promise.all(
      victims.map((name) =>
        injectHostFault(requireInitialized(servers.get(name)), chance, surroundings),
      ),
    );
    await settle(struck);
    for (const { server, text, since } of struck) {
      const moved = server.isOn ? [] : before.filter(({ host }) => host === server.host.name);
      const wrote = new Map(moved.map(({ id }) => [id, disks().started(id)]));
      const hostTimings = await readFailoverTimings(
        frontEnd.namespace,
        server.host.name,
        since,
        wrote,
      );
      timings.set(text, [...(timings.get(text) ?? []), ...hostTimings]);
      const lines = hostTimings.map((timing) => `  ${formatTiming(timing)}\n`);
      process.stdout.write(`${server.host.name} lost ${text}\n${lines.join("")}`);
    }
    expect(disks().shared, "VMs that ran twice").to.deep.equal([]);
    await restoreHosts(struck);
    return { faults: struck.length };
  }

  async function killLeader(): Promise<void> {
    await forceDeletePod({ namespace: frontEnd.namespace, pod: await waitForLeaderPod(frontEnd) });
  }

  /** Hosts send to the load balancer, and see pod traffic from the node's address in their own network. */
  function getFrontEndNetworks(): string[] {
    const gateway = process.env["TESTBED_HOST_NET"]?.replace(/\d+\/\d+$/, "1");
    return [requireInitialized(frontEnd.address), gateway ?? getFirstNodeAddress()];
  }

  async function reserveMemory(amount: string): Promise<void> {
    for (const { id } of await cloud.listHosts()) {
      await cloud.call("host.update", id, `RESERVED_MEM="${amount}"`, 1);
    }
  }

  it("keep a VM that they run again after a reboot, while the failover waits for capacity", async () => {
    // The VMs are placed round-robin, so these share a host.
    const [kept, moved] = [await cloud.getVm(0), await cloud.getVm(hostCount)];
    const server = requireInitialized(servers.get(kept.host));
    const waitForHost = (state: number): Promise<void> => {
      const hasState = async () =>
        (await cloud.listHosts()).some((host) => host.name === kept.host && host.state === state);
      return eventually(`${kept.host} is in the state ${state}`, hasState, 300);
    };
    const domain = await server.exec("virsh", "dumpxml", "--migratable", `one-${kept.id}`);
    await reserveMemory("100%");
    await server.powerOff();
    await waitForHost(disabled);
    // The failover relies on a server's boot taking 20 s, and these hosts boot faster.
    await sleep(20_000);
    await server.start();
    // `onevm resume` would race with the failover, which closes the drivers' connections to this host.
    await server.runAsRoot(`virsh create /dev/stdin <<'XML'\n${domain}\nXML`);
    await server.runAsRoot("echo 'exit 1' >~oneadmin/.bashrc");
    await reserveMemory("");
    const isHeld = async () =>
      (await readRecoveryLog(frontEnd.namespace)).includes("connections but can't be queried");
    await eventually("the failover waits for a host that rejects its query", isHeld, 60);
    await server.runAsRoot("rm ~oneadmin/.bashrc");

    await waitForHost(offline);
    expect((await cloud.getVm(kept.id)).host).to.equal(kept.host);
    expect((await cloud.getVm(moved.id)).host).not.to.equal(kept.host);
    await cloud.enable([kept.host]);
    await settle([]);
    expect(disks().shared, "VMs that ran twice").to.deep.equal([]);
    expect(await cloud.runCheck(), "findings of `check`").to.deep.equal([]);
  });

  it("never cause a split-brain on a disk", async () => {
    await runScenarios("faults", 3, runScenario);
    process.stdout.write(summarizeTimings(timings));
  });

  it("aren't reported as compromised while the recovery pod is down", async () => {
    const namespace = ["-n", frontEnd.namespace];
    const deployment = (await kubectl(["get", "deployments", "-o", "name", ...namespace])).trim();
    await kubectl(["delete", deployment, "--cascade=foreground", ...namespace]);
    await frontEnd.run("flock /run/one/recovery.lock true", await waitForLeaderPod(frontEnd));
    expect(await cloud.runCheck(), "findings of `check`").to.deep.equal([]);
  });
});
