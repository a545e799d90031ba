import { expect } from "chai";
import { selectIngressAddress } from "../../components/network/service/loadBalancer";
import type { OpenNebulaArgs } from "../../index";
import { itDeploys } from "../support/deploys";
import { type Circumstances, deploy } from "../support/mocks";
import type { Ingress } from "../support/providerAnswers";
import { minimal, scenarios } from "../support/scenarios";
import { isKnown } from "../support/settle";

const single: OpenNebulaArgs = { ...minimal, expose: { type: "LoadBalancer" } };
const split = scenarios["split"] ?? minimal;
const ipv4 = { ip: "192.0.2.1" };
const ipv6 = { ip: "fd00::1" };

/** A balancer that gives each Service addresses of its own. */
function givesEach(addresses: Readonly<Record<string, readonly Ingress[]>>): Circumstances {
  return { balancer: (service) => addresses[service] ?? [] };
}

describe("the address of the balancer", () => {
  it("is the first of IPv4, else the first there is", () => {
    const named = { hostname: "lb.example.net" };
    for (const [ingress, chosen] of [
      [[ipv6, named, ipv4, { ip: "192.0.2.2" }], "192.0.2.1"],
      [[named, ipv6], "lb.example.net"],
      [[ipv6], "fd00::1"],
      [[], undefined],
      [[{}], undefined],
      [undefined, undefined],
    ] as const) {
      expect(selectIngressAddress({ loadBalancer: { ingress } })).to.equal(chosen);
    }
  });

  const objects = { "StatefulSet one": undefined };
  const standIn = "Pod one-first-endpoint";
  itDeploys({
    "is waited for with a pod behind the Service, which has none of its ports": {
      args: single,
      objects: {
        [standIn]: {
          "metadata.annotations": { "pulumi.com/waitFor": "jsonpath={.metadata.uid}" },
          "metadata.labels.app.kubernetes.io/component": undefined,
          "spec.containers.0.ports": undefined,
          "spec.containers.0.env": /component.*front-end.*pod-name.*one-0/,
        },
      },
    },
    "is waited for with one that says that it leads, for several replicas": {
      args: scenarios["replicas"] ?? minimal,
      objects: { [standIn]: { "spec.containers.0.env": /component.*front-end.*leader.*true/ } },
    },
    "is no reason for another pod where there is no balancer": {
      args: scenarios["node-ports"] ?? minimal,
      objects: { [standIn]: undefined },
    },
    "is the one that the Service had, while no pod is ready and the balancer has taken it back": {
      args: single,
      where: { balancer: (_, isRead) => (isRead ? [] : [ipv4]) },
      outputs: { hostname: "192.0.2.1" },
    },
    "is the one that the Service has now, if the balancer has changed it": {
      args: single,
      where: { balancer: (_, isRead) => [{ ip: isRead ? "192.0.2.9" : "192.0.2.1" }] },
      outputs: { hostname: "192.0.2.9" },
    },
    "is known at a preview of a Service that has one": {
      args: single,
      where: { preview: true },
      outputs: { hostname: "192.0.2.1", endpoints: /"ssh:\/\/oneadmin@192\.0\.2\.1:22"/ },
    },
    "is the one that both Services have, by protocol": {
      args: split,
      where: givesEach({ one: [ipv6, ipv4], "one-udp": [ipv4] }),
      outputs: { hostname: "192.0.2.1", monitorAddress: "192.0.2.1" },
    },
    "is asked for, and nothing runs, where no balancer gave one": {
      args: single,
      where: { balancer: [] },
      objects,
      refusal:
        /expose\.type: "LoadBalancer" needs a load balancer, and the Service one got no.*; install one/,
    },
    "is asked for where one of two Services has none": {
      args: split,
      where: givesEach({ one: [ipv4] }),
      objects,
      refusal: / and the Service one-udp got no address from one; install/,
    },
    "is to be the same for both Services, since hypervisors know a single one": {
      args: split,
      where: givesEach({ one: [ipv4], "one-udp": [{ ip: "192.0.2.2" }] }),
      objects,
      refusal:
        /expose\.layout: "split" needs one address for both Services, and one has 192\.0\.2\.1, one-udp 192\.0\.2\.2; ask your load balancer for a shared one in expose\.annotations\./,
    },
  });

  // A Service without one is only about to become a LoadBalancer.
  for (const [args, known] of [
    [single, []],
    [split, []],
    [split, ["one"]],
    [split, ["one-udp"]],
  ] as const) {
    it(`is unknown at a preview where ${known.join() || "no Service"} has one`, async () => {
      const addresses = Object.fromEntries(known.map((service) => [service, [ipv4]]));
      const { errors, result } = await deploy(args, { preview: true, ...givesEach(addresses) });
      expect(errors).to.deep.equal([]);
      for (const output of [result.hostname, result.monitorAddress, result.endpoints]) {
        expect(await isKnown(output)).to.equal(false);
      }
    });
  }
});
