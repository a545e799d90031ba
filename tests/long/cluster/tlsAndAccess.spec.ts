import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../index";
import { ClientPod } from "../../support/cluster/clientPod";
import {
  loadBalancerIpAnnotation,
  getLoadBalancerSkipReason,
} from "../../support/cluster/loadBalancer";
import { exposedServices } from "../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import type { ExternalHost } from "../../support/hosts/externalHost";
import { MonitoringProxy } from "../../support/hosts/monitoringProxy";
import { getTestbedSkipReason } from "../../support/hosts/testbed";
import { applyManifests, kubectl, readJsonPath } from "../../support/kubernetes/kubectl";
import { getRestartCounts } from "../../support/kubernetes/podStatus";
import { Cleanup } from "../../support/mocha/cleanup";
import { skipBecause } from "../../support/mocha/skip";
import { eventually } from "../../support/util/eventually";
import { findExecutableOnPath } from "../../support/util/findExecutable";
import { runCommand } from "../../support/util/runCommand";

const clientPorts = [2633, 2634, 2616, 2474];
const hypervisorPorts = [22, 4124, 5030];
const all = [...hypervisorPorts, ...clientPorts];
const metricsPort = 9925;
/** All ports on which the pod listens, including those without a Service port. */
const podPorts = [...all, 12633, 12634, 12616, 12474, 15030];

const ssh = 22;
const failoverProbe = 5900;
/** Consoles use SSH, so the front-end needs no VNC port. */
const console = 5901;
const ldaps = 636;
const web = 443;

/** Prints the serial number of the certificate at address $0, or nothing unless the CA in $1 has signed it. */
const showSerial =
  'timeout 10 openssl s_client -connect "$0" -CAfile <(echo "$1") -verify_return_error </dev/null 2>/dev/null | openssl x509 -noout -serial';

// The tests share one front-end and depend on their order.
describe("A front-end with TLS and restricted access", () => {
  let frontEnd: TestFrontEnd;
  let address: string;
  let podAddress: string;
  let previousSerial: string;
  let hypervisor: ExternalHost;
  let client: ExternalHost;
  let stranger: ExternalHost;
  const remains = new Cleanup();

  before(async function () {
    const gap = getTestbedSkipReason() ?? getLoadBalancerSkipReason();
    if (gap !== undefined) skipBecause(this, gap);
    [hypervisor, client, stranger] = await Promise.all([
      remains.addExternalHost(),
      remains.addExternalHost(false),
      remains.addExternalHost(false),
    ]);
    frontEnd = await TestFrontEnd.deploy(buildArgs);
    remains.add(() => frontEnd.remove());
    address = frontEnd.address ?? "";
    // Renews the certificate. The kubelet delivers it with a delay, so the last test checks it.
    previousSerial = await readSerial();
    const renewed = (await frontEnd.renderManifests()).filter(({ metadata }) => {
      return metadata.name === "one-tls";
    });
    await applyManifests(renewed);
    hypervisor.write(".ssh/authorized_keys", `${frontEnd.sshKey.publicKey}\n`);
    await hypervisor.startSshd();
    const hypervisors = [hypervisor.toHypervisorArgs("kvm1")];
    await frontEnd.update({ ...buildArgs(address), hypervisors });
    podAddress = await readJsonPath("{.status.podIP}", "pod", "one-0", "-n", frontEnd.namespace);
  });
  after(() => remains.run());

  const hosts = (): ExternalHost[] => [hypervisor, client, stranger];
  const toRanges = (host: ExternalHost): string[] => [`${host.address}/32`];

  function buildArgs(at = ""): Partial<OpenNebulaArgs> {
    return {
      services: exposedServices,
      tls: { selfSigned: {} },
      access: {
        hypervisorRanges: toRanges(hypervisor),
        clientRanges: toRanges(client),
        destinations: [{ range: `${client.address}/32`, ports: [ldaps] }],
      },
      // Stack configuration drops an empty object, so one field is set.
      metrics: { operator: false },
      tproxy: { enabled: false },
      expose: {
        type: "LoadBalancer",
        externalTrafficPolicy: "Local",
        annotations: { [loadBalancerIpAnnotation]: at },
      },
    };
  }

  /** Reads the serial number of the certificate that the load balancer address serves. */
  const readSerial = async (): Promise<string> => {
    const { certificate } = frontEnd.ca;
    const shown = await client.exec("bash", "-c", showSerial, `${address}:2633`, certificate);
    return shown.stdout.trim();
  };

  it("enrolls the allowed hosts, because the network policies admit the Job", async () => {
    expect(await frontEnd.waitForEnrollment()).to.match(/kvm1/);
  });

  it("admits hosts and clients only on their ports of the load balancer, and strangers on none", async () => {
    const blocked = await Promise.all(
      hosts().map((host) => host.listUnreachablePorts(address, all)),
    );
    expect(blocked[0]).to.have.members(clientPorts);
    expect(blocked[1]).to.have.members(hypervisorPorts);
    expect(blocked[2]).to.have.members(all);
  });

  it("admits no additional or unencrypted port at the pod IP", async () => {
    const ports = [...podPorts, metricsPort];
    const open = async (host: ExternalHost): Promise<number[]> => {
      const blocked = new Set(await host.listUnreachablePorts(podAddress, ports));
      return ports.filter((port) => !blocked.has(port));
    };
    const found = await Promise.all(hosts().map(open));
    expect(found[0]).to.have.members([22, 4124, 15030]);
    expect(found[1]).to.have.members([12633, 12634, 12616, 12474]);
    expect(found[2]).to.deep.equal([]);
  });

  it("accepts UDP monitoring only from hosts", async () => {
    const proxy = new MonitoringProxy(frontEnd.getContainerRef("oned"));
    const [fromOthers = "", fromHost = ""] = await proxy.createProbes(2);
    await eventually("a datagram of the hypervisor arrives", async () => {
      for (const other of [client, stranger]) await other.send(address, 4124, fromOthers);
      await hypervisor.send(address, 4124, fromHost);
      return (await proxy.listArrivedProbes()).length > 0;
    });
    expect(await proxy.listArrivedProbes()).to.deep.equal([fromHost]);
  });

  it("allows egress only to the ports of hosts and configured destinations", async () => {
    const ports = [ssh, failoverProbe, console, ldaps, web];
    for (const host of hosts()) {
      const listened = ports.filter((port) => host !== hypervisor || port !== ssh);
      const listen = `for (const port of [${listened.join()}]) require("net").createServer((one) => one.end()).listen(port)`;
      host.spawn(process.execPath, "-e", listen);
      const isListening = async () =>
        (await host.listUnreachablePorts(host.address, ports)).length === 0;
      await eventually("the destination accepts connections", isListening);
    }
    const open = async (host: ExternalHost): Promise<string> => {
      const probe = `{ nc -z -w 3 ${host.address} $port && echo $port; } &`;
      return frontEnd.run(`for port in ${ports.join(" ")}; do ${probe} done | sort -n`);
    };
    expect(await Promise.all(hosts().map(open))).to.deep.equal([
      `${ssh}\n${failoverProbe}`,
      String(ldaps),
      "",
    ]);
  });

  it("admits other pods only to the metrics port, which serves the Prometheus format", async function () {
    const pod = await ClientPod.start(frontEnd.namespace, frontEnd.image.reference);
    // Network policies apply to a new pod after a short delay.
    const isReachable = async () =>
      (await pod.listUnreachablePorts(podAddress, [metricsPort])).length === 0;
    await eventually("the metrics port is reachable", isReachable);
    expect(await pod.listUnreachablePorts(podAddress, podPorts)).to.have.members(podPorts);
    const text = await pod.run(`curl -fsS http://${podAddress}:${metricsPort}/metrics`);
    expect(text).to.match(/^opennebula_oned_up\{.*\} 1$/m);
    expect(text).to.match(/^opennebula_host_state\{.*one_host_name="kvm1"\} 2$/m);
    const promtool = findExecutableOnPath("promtool", process.env);
    if (promtool === undefined) skipBecause(this, "there is no promtool on PATH");
    const input = `${text}\n`;
    const { stderr } = await runCommand(promtool, ["check", "metrics"], { input });
    expect(stderr).not.to.match(/error/i);
  });

  it("relies on the load balancer's source ranges when there is no network policy", async () => {
    // The test applied the manifests with kubectl, so nothing prunes the policies.
    await kubectl(["delete", "networkpolicy", "--all", "-n", frontEnd.namespace]);
    const open = async () => (await stranger.listUnreachablePorts(podAddress, [22])).length === 0;
    await eventually("the policy is gone", open);
    expect(await stranger.listUnreachablePorts(address, all)).to.have.members(all);
    expect(await client.listUnreachablePorts(address, all)).to.deep.equal([]);
  });

  it("serves a renewed certificate without a restart", async () => {
    const isRenewed = async (): Promise<boolean> =>
      !["", previousSerial].includes(await readSerial());
    await eventually("the renewed certificate is served", isRenewed, 180);
    expect(getRestartCounts(await frontEnd.getPod())["tls"]).to.equal(0);
  });
});
