import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../../index";
import {
  coreServices,
  lowCpuServices,
  parallelActions,
  slowProbes,
  waitForLeaderPod,
} from "../../../support/cluster/replicaSettings";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { getTestImage } from "../../../support/image/testImage";
import { execInPod, kubectl } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { closeServer } from "../../../support/servers/fakeHttpServer";
import { eventually } from "../../../support/util/eventually";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import {
  addServer,
  createDatastoreDirectory,
  requireRealHosts,
} from "../../cluster/faults/realCloud";
import { Tenant } from "../acceptance/tenant";
import { hostname, UserCloud } from "./userCloud";

const namespace = "address-reload";
const files = "/etc/one/monitord.conf /var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf";

const run = (...args: string[]) => kubectl(["-n", namespace, ...args], { seconds: 600 });
const queryPods = (path: string) =>
  run("get", "pods", "-l", "statefulset.kubernetes.io/pod-name", "-o", `jsonpath=${path}`);
const readContainerIds = async () => (await queryPods("{..containerID}")).split(" ").sort().join();
const readFiles = (pod: string) => execInPod({ namespace, pod, container: "oned" }, `cat ${files}`);

// The tests share one deployment and run in order.
describe("Changing `tproxy` and `monitorAddress` without a restart", function () {
  this.timeout(1_800_000);
  const remains = new Cleanup();
  /** The ports of two servers, which answer with their names. */
  const targets = { first: 0, second: 0 };
  let cloud: UserCloud;
  let hosts: KvmHost[];
  let request: (port: number) => Promise<string>;

  type Target = keyof typeof targets | "";
  const up = (changes: Partial<OpenNebulaArgs>) => cloud.up(changes, "--skip-preview");

  function buildInputs(target: Target, monitorAddress = cloud.address) {
    const entry = { servicePort: 8080, remoteAddr: getWorkstationAddress() };
    const entries = target === "" ? [] : [{ ...entry, remotePort: targets[target] }];
    return { monitorAddress, tproxy: { enabled: true, entries } };
  }

  async function expectOnHosts(target: Target, monitorAddress = cloud.address): Promise<void> {
    expect(await request(8080), "the guest's answer").to.equal(target);
    expect(await request(5030), "OneGate's answer").to.contain('"ID":"0"');
    for (const host of hosts) {
      const agent = await host.runAsRoot('grep -o "<MONITOR_ADDRESS>[^/]*" /var/tmp/one_db/config');
      expect(agent).to.contain(monitorAddress);
    }
  }

  async function expectEverywhere(target: Target, monitorAddress = cloud.address): Promise<void> {
    const pods = (await queryPods("{.items[*].metadata.name}")).split(" ");
    const [text = "", ...others] = await Promise.all(pods.map(readFiles));
    for (const other of others) expect(other).to.equal(text);
    expect(/^ *MONITOR_ADDRESS *= *"(.*)"/m.exec(text)?.[1]).to.equal(monitorAddress);
    for (const [name, port] of Object.entries(targets)) {
      expect(text.includes(`:remote_port: ${port}`), `the ${name} target`).to.equal(
        name === target,
      );
    }
    await expectOnHosts(target, monitorAddress);
  }

  /** Applies each change while a tenant starts and moves VMs. */
  async function expectHarmless(...changes: [Target, string?][]): Promise<void> {
    const containers = await readContainerIds();
    const { caCertificate } = await cloud.readOutputs();
    const tenant = new Tenant(() => ({ address: cloud.address, password: "", caCertificate }));
    tenant.start();
    try {
      for (const change of changes) {
        expect(await up(buildInputs(...change))).not.to.match(/\d of 2 hosts/);
        await expectEverywhere(...change);
      }
      await tenant.stop();
    } finally {
      tenant.abort();
    }
    expect(await readContainerIds()).to.equal(containers);
    expect([...tenant.failedCalls, ...tenant.errors]).to.deep.equal([]);
  }

  const waitForPod = (pod: string, target: keyof typeof targets) =>
    eventually(
      `${pod} has the entry`,
      async () => (await readFiles(pod)).includes(`:remote_port: ${targets[target]}`),
      300,
      1000,
    );

  before(async function () {
    await requireRealHosts(this);
    for (const name of ["first", "second"] as const) {
      const server = createServer((_, response) => response.end(name));
      await once(server.listen(0, getWorkstationAddress()), "listening");
      remains.add(() => Promise.resolve(server).then(closeServer));
      targets[name] = (server.address() as AddressInfo).port;
    }
    const second = await addServer(remains, 1, createDatastoreDirectory());
    cloud = await UserCloud.create(remains, namespace);
    second.host.addHostsEntry(hostname, cloud.address);
    hosts = [cloud.server, second];
    for (const { host } of hosts) {
      for (const other of hosts) host.addHostsEntry(other.host.name, other.host.address);
    }
    await up({
      hypervisors: hosts.map((server) => server.toHypervisorArgs()),
      services: { ...lowCpuServices, ...coreServices },
      settings: [...slowProbes(30, "STATE_VM", "EXEC_VM"), parallelActions],
      storage: { size: "2Gi", datastores: { accessMode: "ReadWriteMany" } },
    });
    await cloud.guests.prepare(cloud.server);
    request = await cloud.guests.attachClient(cloud.server, await cloud.guests.start(cloud.server));
    await cloud.run(`oneuser create tenant ${Tenant.password}
      onetemplate create <<<'NAME=guest CPU=0.05 MEMORY=32 DISK=[IMAGE_ID=0] NIC=[NETWORK_ID=0]'
      oneacl create '@1 TEMPLATE+IMAGE+NET/* USE' && oneacl create '@1 VM/@1 ADMIN'`);
  });

  after(() => remains.run());

  it("adds an entry, changes it, moves `monitorAddress` and removes the entry on a busy cloud", async () => {
    await up(buildInputs(""));
    const initial = await readFiles("one-0");
    await expectHarmless(["first"], ["second"], ["second", hostname], [""]);
    expect(await readFiles("one-0"), "the files of a pod that starts").to.equal(initial);
    await cloud.up({}, "--expect-no-changes");
  });

  it("ends with the declared values after a killed update and a revert", async () => {
    const marker = `--message=killed-by-${process.pid}`;
    const killed = cloud
      .up(buildInputs("first", hostname), "--skip-preview", marker)
      .then(() => "finished", String);
    await waitForPod("one-0", "first");
    await cloud.project.succeed(["pkill", "-KILL", "-f", "--", marker]);
    expect(await killed).not.to.equal("finished");
    await eventually("the host has the entry", async () => (await request(8080)) === "first", 120);
    await cloud.project.succeed(["pulumi", "cancel", "--yes"]);
    await up(buildInputs(""));
    await expectEverywhere("");
  });

  it("reaches the hosts without an enrollment Job", async () => {
    const path = "{.data.addresses\\.json}";
    const text = await run("get", "configmap", "one-addresses", "-o", `jsonpath=${path}`);
    const data = { "addresses.json": `${text.trim().replaceAll(cloud.address, hostname)}\n` };
    await run("patch", "configmap", "one-addresses", "-p", JSON.stringify({ data }));
    await run("annotate", "pod", "one-0", "example.net/refresh=now");
    const hasArrived = () =>
      expectEverywhere("", hostname).then(
        () => true,
        () => false,
      );
    await eventually("the agents have the address", hasArrived, 180, 5000);
    await up(buildInputs("first"));
  });

  it("starts a pod with the previous values after a rejected update", async () => {
    const wrong = { monitorAddress: cloud.server.host.address, enrolment: { preflight: true } };
    const mistyped = { monitorAddress: hostname, image: { reference: "missing/image:1" } };
    expect(await up(mistyped).then(() => "", String)).to.contain("can't run in this cluster");
    const image = { reference: (await getTestImage()).reference };
    expect(await up({ ...wrong, image }).then(() => "", String)).to.contain("keeps its addresses");
    const previous = await readFiles("one-0");
    await run("delete", "pod", "one-0");
    await run("rollout", "status", "statefulset/one");
    expect(await readFiles("one-0"))
      .to.equal(previous)
      .and.contain(`"${cloud.address}"`);
  });

  it("changes both with three replicas", async () => {
    await up({ ...buildInputs(""), enrolment: {}, replicas: 3 });
    await run("get", "configmap", "one-addresses-staged");
    await expectHarmless(["first", hostname]);
  });

  it("survives a leader change in the middle", async () => {
    const leader = await waitForLeaderPod(cloud);
    const deleteLeader = () => run("delete", "pod", leader);
    await Promise.all([up(buildInputs("second")), waitForPod(leader, "second").then(deleteLeader)]);
    await expectOnHosts("second");
    await run("rollout", "status", "statefulset/one");
    await expectEverywhere("second");
  });

  it("reaches a follower and a host that were unreachable", async () => {
    const pod = (await waitForLeaderPod(cloud)) === "one-2" ? "one-1" : "one-2";
    const signal = (name: string) =>
      execInPod(
        { namespace, pod, container: "sshd" },
        `pkill -${name} -f '[s]sh_gate|[w]atch-addresses'`,
      );
    await signal("STOP");
    await cloud.server.loseNetwork();
    const output = await up({ ...buildInputs("first"), enrolment: { timeoutSeconds: 20 } });
    expect(output).to.contain("receive the missed changes");
    await signal("CONT");
    await cloud.server.restore();
    await waitForPod(pod, "first");
    await eventually(
      "the host has the entry",
      async () => (await request(8080)) === "first",
      300,
      2000,
    );
    await expectEverywhere("first");
  });
});
