import { readFileSync } from "node:fs";
import { expect } from "chai";
import {
  findFreeLoadBalancerIp,
  loadBalancerIpAnnotation,
} from "../../support/cluster/loadBalancer";
import type { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { ExternalAccessFixture } from "../../support/hosts/externalAccess";
import type { ExternalHost } from "../../support/hosts/externalHost";
import { MonitoringProxy } from "../../support/hosts/monitoringProxy";
import { getFirstNodeAddress, getWorkstationAddress } from "../../support/hosts/testbed";
import { applyManifests, kubectl, execInPod, readJsonPath } from "../../support/kubernetes/kubectl";
import { skipBecause } from "../../support/mocha/skip";
import type { Manifest } from "../../support/pulumi/renderedManifests";
import { eventually } from "../../support/util/eventually";

interface Service extends Manifest {
  spec: { ports: { protocol: string }[] };
}

describe("A front-end with other `expose` settings", () => {
  const view = ExternalAccessFixture.forSuite();
  let frontEnd: TestFrontEnd;
  let host: ExternalHost;
  let address: string;

  before(() => {
    ({ frontEnd, host, address } = view);
  });

  /**
   * Asserts that UDP and TCP monitoring reach the monitoring proxy at an address. Retries, because datagrams can be lost.
   */
  async function expectMonitoring(at: string, port = 4124): Promise<void> {
    const proxy = new MonitoringProxy(frontEnd.getContainerRef("oned"));
    for (const protocol of ["udp", "tcp"] as const) {
      const [probe = ""] = await proxy.createProbes(1);
      await eventually(`${protocol} reaches ${at}`, async () => {
        await host.send(at, port, probe, protocol);
        return (await proxy.listArrivedProbes()).length > 0;
      });
    }
  }

  const readService = (name: string, template: string): Promise<string> =>
    readJsonPath(template, "service", "-n", frontEnd.namespace, name);

  const listPorts = async (name: string): Promise<string[]> =>
    (await readService(name, "{range .spec.ports[*]}{.port}/{.protocol} {end}")).trim().split(" ");

  it("keeps the TCP monitoring port when the UDP port is added to an existing Service", async () => {
    const other = await findFreeLoadBalancerIp();
    const [external] = (await frontEnd.renderManifests()).filter(
      ({ kind, metadata }) => kind === "Service" && metadata.name === frontEnd.name,
    ) as Service[];
    if (external === undefined) throw new Error("there is no external Service");
    const both = {
      ...external,
      metadata: {
        ...external.metadata,
        name: "both",
        annotations: { [loadBalancerIpAnnotation]: other },
      },
    };
    const tcp = external.spec.ports.filter(({ protocol }) => protocol === "TCP");
    await applyManifests([{ ...both, spec: { ...external.spec, ports: tcp } }]);
    expect(await listPorts("both")).not.to.include("4124/UDP");
    await applyManifests([both]);
    expect(await listPorts("both")).to.include.members(["4124/TCP", "4124/UDP", "22/TCP"]);
    await expectMonitoring(other ?? "");
    await kubectl(["delete", "service", "-n", frontEnd.namespace, "both"]);
  });

  it("reaches its own address on the ports that its drivers dial", async () => {
    const ports = "for port in 22 4124; do : >/dev/tcp/$0/$port && echo $port; done";
    const place = frontEnd.getContainerRef("oned");
    expect(await execInPod(place, `bash -c '${ports}' ${address}`)).to.equal("22\n4124");
  });

  it("shares one address between two Services with the split layout", async () => {
    await frontEnd.update({
      expose: {
        type: "LoadBalancer",
        layout: "split",
        annotations: { [loadBalancerIpAnnotation]: address, "metallb.io/allow-shared-ip": "one" },
      },
    });
    await eventually("both have the address", async () => {
      const names = ["one", "one-udp"];
      const found = await Promise.all(names.map((name) => readService(name, "{..ingress[*].ip}")));
      return found.every((ip) => ip === address);
    });
    expect(await listPorts("one-udp")).to.deep.equal(["4124/UDP"]);
    await expectMonitoring(address);
    expect(await host.listUnreachablePorts(address, [22, 2633, 5030])).to.deep.equal([]);
    // The test applied the manifests with kubectl, so nothing prunes this Service.
    await kubectl(["delete", "service", "-n", frontEnd.namespace, "one-udp"]);
  });

  it("receives monitoring at a node port equal to `monitorPort`", async () => {
    const node = getFirstNodeAddress();
    // Kubernetes allocates the lowest node ports last, so the Services of other specs don't have these.
    await frontEnd.update({
      monitorPort: 30024,
      monitorAddress: node,
      hostname: address,
      expose: { type: "NodePort", nodePorts: { ssh: 30022 } },
      tproxy: { enabled: false },
    });
    await expectMonitoring(node, 30024);
    expect(await host.listUnreachablePorts(node, [30022])).to.deep.equal([]);
    expect(await frontEnd.run("grep -w PORT /etc/one/monitord.conf")).to.match(/PORT *= *30024/);
  });

  it("is reachable by hostname from hosts and from itself", async () => {
    const name = "one.balancer.test";
    await frontEnd.update({
      hostname: name,
      monitorAddress: name,
      tproxy: { enabled: true, onegateRemoteAddr: name },
    });
    host.addHostsEntry(name, address);
    await expectMonitoring(address);
    host.write("known_hosts", `${name} ${frontEnd.hostKey.publicKey}\n`);
    host.write("key", frontEnd.sshKey.privateKey);
    const options =
      "-o BatchMode=yes -o StrictHostKeyChecking=yes -o UserKnownHostsFile=$HOME/known_hosts";
    const login = await host.run(`ssh ${options} -i $HOME/key oneadmin@${name} hostname`);
    expect(login.stdout.trim(), login.stderr).to.equal(frontEnd.pod);
    // The pod resolves its hostname to loopback, so it doesn't depend on the load balancer.
    const hostAliases = `getent hosts ${name} && for port in 22 4124; do : >/dev/tcp/${name}/$port; done`;
    expect(await frontEnd.run(hostAliases)).to.match(/^127\.0\.0\.1\s/);
  });

  it("receives monitoring with `hostNetwork`, without a load balancer", async function () {
    const node = getFirstNodeAddress();
    // Docker opens all ports to a node that is a container.
    const lowest = Number(readFileSync("/proc/sys/net/ipv4/ip_unprivileged_port_start", "utf8"));
    if (node === getWorkstationAddress() && lowest > 22) {
      skipBecause(this, "the node's sysctl net.ipv4.ip_unprivileged_port_start is above 22");
    }
    await frontEnd.update({
      hostname: node,
      monitorAddress: node,
      tproxy: { enabled: false },
      expose: { hostNetwork: true },
    });
    await expectMonitoring(node);
    expect(await host.listUnreachablePorts(node, [22, 2633, 5030])).to.deep.equal([]);
  });
});
