import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../../index";
import { deploy } from "../../../support/mocks";
import { itDeploys } from "../../../support/pulumi/deploymentCases";
import type { LoadBalancerIngress } from "../../../support/pulumi/mockProviders";
import { minimal } from "../../../support/scenarios";

type Args = Partial<OpenNebulaArgs>;

/** What the pod gets: hostname, monitoring address, OneGate endpoint and transparent proxy entries. */
interface Addresses {
  readonly host?: string;
  readonly monitor?: string;
  readonly gate?: string;
  readonly proxy?: readonly object[];
}

const loadBalancer = { expose: { type: "LoadBalancer" } } as const;
const external = { externalIPs: ["192.0.2.5", "192.0.2.6"] };
const ipv6 = { ip: "fd00::1" };
const pod = "one-0.one-headless.one.svc.cluster.local";
const hostname = "one.example.net";
const hypervisors = [{ name: "kvm1", address: "192.0.2.10" }];
const tproxy = { enabled: true };
const tproxyWithoutOneGate = { enabled: true, onegate: false };
const undefinedOutput = pulumi.output<string | null | undefined>(
  undefined,
) as pulumi.Output<string>;

const proxyEndpoint = "http://169.254.16.9:5030";
const buildProxyEntries = (remote_addr: string) => [
  { service_port: 5030, remote_addr, remote_port: 5030, encrypted: true },
];
const entries = [{ servicePort: 5030, remoteAddr: "192.0.2.7", remotePort: 5030 }];

const cases: Record<
  string,
  readonly [args: Args, expected: Addresses, balancer?: LoadBalancerIngress]
> = {
  "no external address": [{}, { host: pod, monitor: "", gate: "", proxy: [] }],
  "TLS and a proxy that isn't for OneGate": [
    { ...loadBalancer, tproxy: tproxyWithoutOneGate, tls: { selfSigned: {} } },
    { gate: "https://192.0.2.1:15030" },
  ],
  "hypervisors that are cluster nodes": [
    { hypervisors },
    { host: "10.43.0.9", monitor: "10.43.0.9", gate: "", proxy: [] },
  ],
  "hypervisors and an explicit hostname": [
    { hypervisors, hostname },
    { host: hostname, monitor: "" },
  ],
  "hypervisors behind node ports": [
    { hypervisors, expose: { type: "NodePort" }, monitorPort: 31124 },
    { host: pod, monitor: "" },
  ],
  "a custom namespace and cluster domain": [
    { namespace: "cloud", clusterDomain: "k8s.example" },
    { host: "one-0.one-headless.cloud.svc.k8s.example" },
  ],
  "node ports": [{ expose: { type: "NodePort" }, monitorPort: 31124 }, { host: pod }],
  "a load balancer": [
    loadBalancer,
    { host: "192.0.2.1", monitor: "192.0.2.1", gate: "https://192.0.2.1:5030" },
  ],
  "a load balancer that has a DNS name": [
    loadBalancer,
    { host: "lb.example.net", monitor: "lb.example.net" },
    { hostname: "lb.example.net" },
  ],
  "a load balancer on localhost": [loadBalancer, { host: "localhost" }, { hostname: "localhost" }],
  "an IPv6 load balancer": [
    { ...loadBalancer, hostname },
    { host: hostname, monitor: "fd00::1", gate: "https://[fd00::1]:5030" },
    ipv6,
  ],
  "automatic detection by OpenNebula": [
    { ...loadBalancer, hostname: "auto", monitorAddress: "auto" },
    { host: "", monitor: "" },
  ],
  "an explicit hostname and monitoring address": [
    { ...loadBalancer, hostname, monitorAddress: "192.0.2.9" },
    { host: hostname, monitor: "192.0.2.9" },
  ],
  "a hostname Output that ends in a dot": [
    { hostname: pulumi.output(`${hostname}.`) },
    { host: hostname },
  ],
  "external IPs and the transparent proxy": [
    { expose: external, tproxy },
    { host: "192.0.2.5", monitor: "192.0.2.5", proxy: buildProxyEntries("192.0.2.5") },
  ],
  "external IPs and no transparent proxy": [
    { expose: external },
    { gate: "https://192.0.2.5:5030" },
  ],
  "external IPs and a load balancer": [
    { expose: { ...external, ...loadBalancer.expose } },
    { monitor: "192.0.2.1" },
  ],
  "external IPs and explicit addresses": [
    { expose: external, hostname, monitorAddress: "auto" },
    { host: hostname, monitor: "" },
  ],
  "an external IP in an Output": [
    { expose: { externalIPs: [pulumi.output("192.0.2.5")] } },
    { host: "192.0.2.5" },
  ],
  "the transparent proxy": [
    { ...loadBalancer, tproxy },
    { gate: proxyEndpoint, proxy: buildProxyEntries("192.0.2.1") },
  ],
  "an explicit transparent proxy target": [
    { tproxy: { ...tproxy, onegateRemoteAddr: "gate.example.net" } },
    { proxy: buildProxyEntries("gate.example.net") },
  ],
  "a custom OneGate endpoint that bypasses the proxy": [
    { ...loadBalancer, onegateEndpoint: "https://gate.example.net", tproxy: tproxyWithoutOneGate },
    { gate: "https://gate.example.net" },
  ],
  "OneGate disabled": [
    { ...loadBalancer, tproxy: tproxyWithoutOneGate, services: { onegate: { enabled: false } } },
    { gate: "", proxy: [] },
  ],
  "an external OneGate behind the proxy": [
    { tproxy: { ...tproxyWithoutOneGate, entries } },
    {
      gate: proxyEndpoint,
      proxy: [{ service_port: 5030, remote_addr: "192.0.2.7", remote_port: 5030 }],
    },
  ],
};
for (const [monitorAddress, address] of [
  ["192.0.2.9", "192.0.2.9"],
  ["auto", "192.0.2.1"],
  ["fd00::9", "192.0.2.1"],
] as const) {
  const args = { ...loadBalancer, monitorAddress, tproxy };
  cases[`the transparent proxy and monitoring address ${monitorAddress}`] = [
    args,
    { proxy: buildProxyEntries(address) },
  ];
}
for (const [index, deferred] of [
  pulumi.output(""),
  Promise.resolve(""),
  undefinedOutput,
].entries()) {
  const empty = { hostname: deferred, monitorAddress: deferred, onegateEndpoint: deferred };
  cases[`empty deferred addresses (${index})`] = [empty, { host: pod, monitor: "" }];
  cases[`empty deferred addresses and a load balancer (${index})`] = [
    { ...loadBalancer, ...empty },
    { host: "192.0.2.1" },
  ];
}

describe("the front-end's addresses are resolved with", () => {
  for (const [title, [args, expected, ingress = { ip: "192.0.2.1" }]] of Object.entries(cases)) {
    const { host, monitor, gate, proxy } = expected;
    const variables = { HOSTNAME: host, ONEGATE_ENDPOINT: gate };
    const fields = Object.entries(variables)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [`containers.prepare.env.OPENNEBULA_${name}`, value] as const);
    // The outputs equal the pod's variables, with "auto" for an empty value.
    const outputs = {
      ...(host === undefined ? {} : { hostname: host || "auto" }),
      ...(monitor === undefined ? {} : { monitorAddress: monitor || "auto" }),
    };
    const parts = Object.entries({ monitorAddress: monitor, tproxy: proxy })
      .filter(([, value]) => value !== undefined)
      .map(([key, value]) => `"${key}":${JSON.stringify(value)}`.replaceAll(/[.[\]{}]/g, "\\$&"));
    const objects = {
      "StatefulSet one": Object.fromEntries(fields),
      "ConfigMap one-addresses": { data: new RegExp(parts.join(".*").replaceAll('"', '\\\\"')) },
    };
    itDeploys({ [title]: { args, where: { balancer: [ingress] }, objects, outputs } });
  }
});

describe("IPv6 addresses", () => {
  const objects = { "StatefulSet one": undefined };
  const where = { balancer: [ipv6] };
  itDeploys({
    "are rejected as the hostname before the StatefulSet is created": {
      args: loadBalancer,
      where,
      objects,
      refusal: /hostname: "fd00::1" is not a DNS name or IPv4 address/,
    },
    "are rejected as the proxy target before the StatefulSet is created": {
      args: { ...loadBalancer, hostname, tproxy },
      where,
      objects,
      refusal: /tproxy\.onegateRemoteAddr: "fd00::1" .*only IPv4/,
    },
  });
});

describe("the pod's alias for `hostname`", () => {
  itDeploys({
    "is lowercase": {
      args: { hostname: "ONE.example.net" },
      objects: {
        "StatefulSet one": { "pod.hostAliases": [{ ip: "127.0.0.1", hostnames: [hostname] }] },
      },
    },
  });

  it("causes a warning if it hides an external server", async () => {
    const database = { host: "One.example.net.", existingSecret: "db" };
    const { warnings } = await deploy({ ...minimal, hostname, database });
    expect(warnings.join("\n")).to.match(/^hostname: .*port 3306/m);
  });
});
