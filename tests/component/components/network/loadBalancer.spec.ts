import { expect } from "chai";
import { listAnnotationWarnings } from "../../../../components/network/service/annotations";
import { selectIngressAddress } from "../../../../components/network/service/assignment";
import type { OpenNebulaArgs } from "../../../../index";
import { deploy, type MockOptions } from "../../../support/mocks";
import { itDeploys } from "../../../support/pulumi/deploymentCases";
import type { LoadBalancerIngress } from "../../../support/pulumi/mockProviders";
import { isKnown } from "../../../support/pulumi/sdkInternals";
import { minimal, scenarios } from "../../../support/scenarios";

const single: OpenNebulaArgs = { ...minimal, expose: { type: "LoadBalancer" } };
const split = scenarios["split"] ?? minimal;
const ipv4 = { ip: "192.0.2.1" };
const ipv6 = { ip: "fd00::1" };

/** Simulates a load balancer that assigns the given addresses to each Service. */
function withAddresses(
  addresses: Readonly<Record<string, readonly LoadBalancerIngress[]>>,
): MockOptions {
  return { balancer: (service) => addresses[service] ?? [] };
}

describe("the load balancer address", () => {
  it("is the first IPv4 address, or else the first entry", () => {
    const named = { hostname: "lb.example.net" };
    for (const [ingress, chosen] of [
      [[ipv6, named, ipv4, { ip: "192.0.2.2" }], "192.0.2.1"],
      [[named, ipv6], "lb.example.net"],
      [[ipv6], "fd00::1"],
      [[], undefined],
      [[{}], undefined],
      [undefined, undefined],
    ] as const) {
      expect(selectIngressAddress({ status: { loadBalancer: { ingress } } })).to.equal(chosen);
    }
  });

  const objects = { "StatefulSet one": undefined };
  const placeholderPod = "Pod one-first-endpoint";
  itDeploys({
    "is awaited with a placeholder pod that exposes none of the Service's ports": {
      args: single,
      objects: {
        [placeholderPod]: {
          "metadata.annotations": {
            "pulumi.com/waitFor": "jsonpath=in the cluster\n{.metadata.uid}",
          },
          "metadata.labels.app.kubernetes.io/component": undefined,
          "spec.containers.0.ports": undefined,
          "spec.containers.0.env": /component.*front-end.*pod-name.*one-0/,
        },
      },
    },
    "is awaited with a placeholder pod that has the leader label if there are several replicas": {
      args: scenarios["replicas"] ?? minimal,
      objects: {
        [placeholderPod]: { "spec.containers.0.env": /component.*front-end.*leader.*true/ },
      },
    },
    "needs no placeholder pod for a NodePort Service": {
      args: scenarios["node-ports"] ?? minimal,
      objects: { [placeholderPod]: undefined },
    },
    "keeps its previous value if the load balancer withdraws it while no pod is ready": {
      args: single,
      where: { balancer: (_, isRead) => (isRead ? [] : [ipv4]) },
      outputs: { hostname: "192.0.2.1" },
    },
    "follows a change by the load balancer": {
      args: single,
      where: { balancer: (_, isRead) => [{ ip: isRead ? "192.0.2.9" : "192.0.2.1" }] },
      outputs: { hostname: "192.0.2.9" },
    },
    "is known in a preview if the Service already has one": {
      args: single,
      where: { preview: true },
      outputs: { hostname: "192.0.2.1", endpoints: /"ssh:\/\/oneadmin@192\.0\.2\.1:22"/ },
    },
    "is the address that the TCP and UDP Services share": {
      args: split,
      where: withAddresses({ one: [ipv6, ipv4], "one-udp": [ipv4] }),
      outputs: { hostname: "192.0.2.1", monitorAddress: "192.0.2.1" },
    },
    "is required before the StatefulSet is created": {
      args: single,
      where: { balancer: [] },
      objects,
      refusal: /expose\.type: "LoadBalancer" .*Service one\. Install one/,
    },
    "is required for both Services of the split layout": {
      args: split,
      where: withAddresses({ one: [ipv4] }),
      objects,
      refusal: /expose\.type: "LoadBalancer" .*Service one-udp\. Install one/,
    },
    "must be the same for both Services, because hypervisors use a single address": {
      args: split,
      where: withAddresses({ one: [ipv4], "one-udp": [{ ip: "192.0.2.2" }] }),
      objects,
      refusal:
        /expose\.layout: "split" .*one has 192\.0\.2\.1 and one-udp has 192\.0\.2\.2.*`expose\.annotations`/,
    },
  });

  // In a preview, a Service without an address may be about to become a LoadBalancer.
  for (const [args, known] of [
    [single, []],
    [split, []],
    [split, ["one"]],
    [split, ["one-udp"]],
  ] as const) {
    it(`is unknown in a preview if ${known.join() || "no Service"} has one`, async () => {
      const addresses = Object.fromEntries(known.map((service) => [service, [ipv4]]));
      const { errors, result } = await deploy(args, { preview: true, ...withAddresses(addresses) });
      expect(errors).to.deep.equal([]);
      for (const output of [result.hostname, result.monitorAddress, result.endpoints]) {
        expect(await isKnown(output)).to.equal(false);
      }
    });
  }
});

describe("load balancer annotations", () => {
  const aws = "service.beta.kubernetes.io/aws-load-balancer";

  it("cause a warning if they change the traffic of every port", () => {
    for (const [key, harmful, harmless] of [
      [`${aws}-proxy-protocol`, "*", ""],
      [
        `${aws}-target-group-attributes`,
        "a=b,proxy_protocol_v2.enabled=true",
        "proxy_protocol_v2.enabled=false",
      ],
      [`${aws}-backend-protocol`, "http", "tcp"],
      [`${aws}-ssl-cert`, "arn:aws:acm:a", ""],
      ["load-balancer.hetzner.cloud/uses-proxyprotocol", "true", "false"],
      ["service.beta.kubernetes.io/do-loadbalancer-protocol", "http2", "tcp"],
      ["service.beta.kubernetes.io/linode-loadbalancer-default-proxy-protocol", "v2", "none"],
    ] as const) {
      expect(listAnnotationWarnings({ [key]: harmful }, true), key).to.have.length(1);
      expect(listAnnotationWarnings({ [key]: harmless }, true), key).to.deep.equal([]);
    }
  });

  it("cause a warning if they terminate TLS before the front-end's own TLS", async () => {
    const annotations = { [`${aws}-ssl-cert`]: "arn:aws:acm:a", [`${aws}-ssl-ports`]: "2616" };
    const listWarnings = async (tls?: { enabled: boolean }) =>
      (await deploy({ ...single, tls, expose: { ...single.expose, annotations } })).warnings.join();
    expect(await listWarnings()).to.contain(`${aws}-ssl-cert`);
    expect(await listWarnings({ enabled: false })).not.to.contain(`${aws}-ssl-cert`);
    const other = { "service.beta.kubernetes.io/do-loadbalancer-certificate-id": "a" };
    expect(listAnnotationWarnings(other, true)).to.have.length(1);
  });

  it("are checked once they resolve", async () => {
    const annotations = { [`${aws}-proxy-protocol`]: Promise.resolve("*") };
    const { warnings } = await deploy({ ...single, expose: { ...single.expose, annotations } });
    expect(warnings.join()).to.contain(`${aws}-proxy-protocol`);
  });
});
