import { expect } from "chai";
import type { HypervisorState, OpenNebulaArgs } from "../../../../index";
import {
  coreServices,
  lowCpuServices,
  waitForLeaderPod,
} from "../../../support/cluster/replicaSettings";
import { ExternalHost } from "../../../support/hosts/externalHost";
import { kubectl, readJsonPath } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { eventually } from "../../../support/util/eventually";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import {
  addServer,
  createDatastoreDirectory,
  requireRealHosts,
} from "../../cluster/faults/realCloud";
import { hostname, UserCloud } from "./userCloud";

/** Asserts that the output has exactly one message of the path test for each beginning, and no other. */
function expectMessages(output: string, ...beginnings: readonly string[]): void {
  const pattern =
    /((hostname|monitorAddress|tproxy|enrolment.preflight): (\d+ of|the)|The network paths|The monitoring agent) .*/g;
  const messages = [...new Set(output.match(pattern))].map(
    (message) => beginnings.find((beginning) => message.startsWith(beginning)) ?? message,
  );
  expect(messages, output).to.have.members(beginnings);
}

// The tests share one deployment and run in order.
describe("The test of the network paths from two hosts", function () {
  this.timeout(1_200_000);
  const remains = new Cleanup();
  let cloud: UserCloud;
  let second: KvmHost;
  /** The address of a server on which nothing listens. */
  let wrong: string;
  let request: (port: number) => Promise<string>;

  const up = (changes: Partial<OpenNebulaArgs> = {}) => cloud.up(changes, "--skip-preview");
  const runCli = (command: string) => cloud.project.run([...cloud.project.cli, command]);
  const readPodUids = () =>
    readJsonPath(
      "{.items[*].metadata.uid}",
      "pods",
      "-n",
      cloud.namespace,
      "-l",
      "statefulset.kubernetes.io/pod-name",
    );

  async function readErrors(): Promise<(string | undefined)[]> {
    const states = await cloud.project.succeed([
      "pulumi",
      "stack",
      "output",
      "hypervisorStates",
      "--show-secrets",
    ]);
    return (JSON.parse(states) as HypervisorState[]).map(({ error }) => error);
  }

  async function expectWorkingCloud(): Promise<void> {
    expect(await readErrors()).to.deep.equal([undefined, undefined]);
    await cloud.run(`onevm terminate --hard ${await cloud.guests.start(second)}`);
    await eventually("the guest reaches OneGate", async () =>
      (await request(5030)).includes('"ID":"0"'),
    );
  }

  async function expectRejection(changes: Partial<OpenNebulaArgs>, message: string): Promise<void> {
    const uids = await readPodUids();
    const error = await up({ ...changes, enrolment: {} }).then(() => "", String);
    expect(error).to.contain(message);
    expect(await readPodUids()).to.equal(uids);
  }

  before(async function () {
    await requireRealHosts(this);
    second = await addServer(remains, 1, createDatastoreDirectory());
    const stranger = await ExternalHost.add(false);
    remains.add(() => stranger.remove());
    wrong = stranger.address;
    cloud = await UserCloud.create(remains, "network-paths");
    second.host.addHostsEntry(hostname, cloud.address);
  });

  after(() => remains.run());

  it("warns about a name that doesn't resolve, until the DNS record exists", async () => {
    const name = "later.example.net";
    const output = await up({
      hostname: name,
      monitorAddress: name,
      hypervisors: [cloud.server, second].map((server) => server.toHypervisorArgs()),
      services: { ...lowCpuServices, ...coreServices },
      storage: { size: "2Gi", datastores: { accessMode: "ReadWriteMany" } },
      metrics: {},
    });
    const fault = `2 of 2 hosts can't resolve ${name}`;
    expectMessages(output, `hostname: ${fault}`, `monitorAddress: ${fault}`);
    expect((await readErrors())[0]).to.contain(`hostname: can't resolve ${name}`);

    for (const { host } of [cloud.server, second]) host.addHostsEntry(name, cloud.address);
    expectMessages(await up());
    expectMessages(await cloud.up({}, "--skip-preview", "--expect-no-changes"));
    await cloud.guests.prepare(cloud.server);
    request = await cloud.guests.attachClient(cloud.server, await cloud.guests.start(cloud.server));
    await expectWorkingCloud();
  });

  it("warns about another SSH server, a wrong address, a dead target and a misspelled network", async () => {
    const entries = [
      { servicePort: 8080, remoteAddr: wrong, remotePort: 80, networks: ["private", "pubilc"] },
    ];
    const output = await up({
      hostname: second.host.address,
      monitorAddress: wrong,
      tproxy: { enabled: true, entries },
      enrolment: { onFailure: "warn" },
    });
    const messages = [
      `hostname: 2 of 2 hosts reached another SSH server at ${second.host.address}`,
      `monitorAddress: 2 of 2 hosts can't reach ${wrong} on UDP 4124, TCP 4124 and TCP 5030`,
      `tproxy: 2 of 2 hosts can't reach ${wrong} on TCP 80`,
      "tproxy: the entry for port 8080 lists virtual networks that don't exist",
    ];
    expectMessages(output, ...messages);
    expect(output).to.contain(`The load balancer's address is ${cloud.address}.`);
    const check = await runCli("check");
    expectMessages(check.output, ...messages);
    expect(check.code).to.equal(3);
  });

  it("lets the repair through with `preflight: true`", async () => {
    expectMessages(
      await up({
        hostname,
        monitorAddress: cloud.address,
        tproxy: { enabled: true },
        enrolment: { preflight: true },
      }),
    );
    await expectWorkingCloud();
  });

  it("leaves the working cloud unchanged by default", async () => {
    await expectRejection(
      { hostname: second.host.address },
      "hostname: 2 of 2 hosts reached another SSH server",
    );
  });

  it("warns about one host that drops UDP", async () => {
    const unblock = await second.host.block("OUTPUT", "-p", "udp", "--dport", "4124");
    const output = await up({ hostname, enrolment: {} }).finally(unblock);
    expectMessages(
      output,
      `monitorAddress: 1 of 2 hosts can't reach ${cloud.address} on UDP 4124, so`,
    );
    expect((await readErrors()).map(Boolean)).to.deep.equal([false, true]);
  });

  it("finds a route that loses full-sized packets in either direction", async () => {
    const large = ["-p", "tcp", "-m", "length", "--length", "1400:65535"];
    const unblock = [
      await second.host.block("INPUT", "-s", cloud.address, ...large, "--sport", "22"),
      await cloud.server.host.block("OUTPUT", "-d", cloud.address, ...large, "--dport", "22"),
    ];
    const { output } = await runCli("check").finally(() =>
      Promise.all(unblock.map((undo) => undo())),
    );
    expectMessages(output, "hostname: 2 of 2 hosts can't exchange full-sized packets");
  });

  it("shows a later firewall rule in `status` and the metrics, and leaves the host's state", async () => {
    expect(await cloud.check()).to.deep.equal([]);
    await second.loseNetwork([cloud.address]);
    const isBroken = async () =>
      /path_broken_hosts.*"monitorAddress"\} 1/.test(
        await cloud.run("curl -s localhost:9925/metrics"),
      );
    await eventually("the metric counts the host", isBroken, 240, 5000);
    const isSilent = async () => (await cloud.proxy.readStatus()).silent.length === 1;
    await eventually("the host counts as silent", isSilent, 120, 5000);
    const { output } = await runCli("status");
    await second.restore();
    expectMessages(
      output,
      "hostname: 1 of 2 hosts can't reach",
      "monitorAddress: 1 of 2 hosts can't reach",
    );
    expect(output).to.match(new RegExp(`${second.host.name} \\(\\d\\): on,.* not monitored`));
    expect(await cloud.check()).to.deep.equal([]);
    expect(await isBroken()).to.equal(false);
  });

  it("is silent behind NAT, with three replicas, and after a leader change", async () => {
    const rule = `iptables -t nat -A OUTPUT -d ${wrong} -j DNAT --to-destination ${cloud.address}`;
    for (const { host } of [cloud.server, second]) {
      expect(await host.exec(...rule.split(" "))).to.include({ code: 0 });
    }
    expectMessages(await up({ hostname: wrong, monitorAddress: wrong, replicas: 3 }));
    const leader = await waitForLeaderPod(cloud);
    await kubectl(["delete", "pod", "-n", cloud.namespace, leader, "--wait=false"]);
    await waitForLeaderPod(cloud, leader);
    const { code, output } = await runCli("check");
    expectMessages(output);
    expect(code, output).to.equal(0);
  });

  it("leaves three replicas unchanged by default", async () => {
    await kubectl(["rollout", "status", "-n", cloud.namespace, "statefulset/one"], {
      seconds: 300,
    });
    await expectRejection(
      { monitorAddress: second.host.address },
      "monitorAddress: 2 of 2 hosts can't reach",
    );
  });
});
