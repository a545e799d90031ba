import { expect } from "chai";
import * as fc from "fast-check";
import { buildProxyEntries, listAddressContradictions } from "../../../../components/network";
import { buildNetworkPolicySpec } from "../../../../components/network/policy/networkPolicy";
import { buildExternalServiceSpec } from "../../../../components/network/service/services";
import { resolveSettings, type Settings } from "../../../../components/resolve";
import { tryOrUndefined } from "../../../../components/util";
import { collectWarnings } from "../../../../components/warnings";
import type { OpenNebulaArgs } from "../../../../index";

const address = "192.0.2.50";
const hostRange = "198.51.100.0/24";
const otherRange = "203.0.113.0/24";

const resolve = (args: Partial<OpenNebulaArgs>): Settings =>
  resolveSettings("one", {
    version: "7.4.0",
    image: { reference: "one:1" },
    expose: { type: "LoadBalancer" },
    hostname: "one.example.net",
    monitorAddress: address,
    monitorPort: 31_124,
    hypervisors: [{ name: "kvm1", address: "198.51.100.7" }],
    ...args,
  });
const toEntry = (remotePort: number, servicePort = 8080) => ({
  servicePort,
  remoteAddr: address,
  remotePort,
});
const pick = <T>(...values: T[]) => fc.constantFrom(...values);
const local = { externalTrafficPolicy: "Local" } as const;

const inputs = fc.record({
  expose: pick<OpenNebulaArgs["expose"]>(
    { type: "LoadBalancer", ...local },
    { type: "LoadBalancer", ...local, loadBalancerSourceRanges: [hostRange] },
    { type: "LoadBalancer", ...local, loadBalancerSourceRanges: [otherRange] },
    { type: "NodePort", ...local },
    { type: "NodePort", ...local, nodePorts: { onegate: 30_030, oned: 32_633 } },
    {
      type: "NodePort",
      ...local,
      nodePortRange: "22-32767",
      nodePorts: { onegate: 5030, ssh: 22 },
    },
    { externalIPs: [address], ...local },
  ),
  access: fc.record(
    {
      hypervisorRanges: pick([hostRange]),
      clientRanges: pick([otherRange], [otherRange, hostRange]),
      networkPolicy: fc.boolean(),
    },
    { requiredKeys: [] },
  ),
  tls: pick(undefined, { selfSigned: {} }),
  services: fc.record({
    oneflow: fc.record({ enabled: fc.boolean() }),
    oneks: pick({ enabled: false }, { enabled: false }, { enabled: true }),
  }),
  tproxy: fc.record({
    enabled: pick(true),
    onegate: fc.boolean(),
    entries: fc
      .subarray([22, 2474, 2633, 5030, 12_633, 15_030], { maxLength: 2 })
      .map((ports) => ports.map((port, index) => toEntry(port, 8080 + index))),
  }),
});

interface Manifests {
  service: {
    type: string;
    loadBalancerSourceRanges?: string[];
    ports: { port: number; nodePort?: number; targetPort: number; protocol: string }[];
  };
  ingress: {
    from?: { ipBlock?: { cidr: string } }[];
    ports?: { port: number; protocol: string }[];
  }[];
}

/** Follows a host's packet through the Service and the NetworkPolicy, as Kubernetes does. */
function isAdmitted(settings: Settings, number: number, protocol = "TCP"): boolean {
  const { service, ingress } = {
    service: buildExternalServiceSpec(settings),
    ingress: buildNetworkPolicySpec(settings).ingress,
  } as Manifests;
  const key = service.type === "NodePort" ? "nodePort" : "port";
  const port = service.ports.find((each) => each[key] === number && each.protocol === protocol);
  if (!port || service.loadBalancerSourceRanges?.includes(hostRange) === false) return false;
  if (settings.access?.networkPolicy !== true) return true;
  return ingress.some(
    ({ from, ports }) =>
      from?.some(({ ipBlock }) => ipBlock?.cidr === hostRange) !== false &&
      ports?.some((each) => each.port === port.targetPort && each.protocol === protocol) !== false,
  );
}

describe("Contradictions between the hosts' addresses and other inputs", () => {
  it("has a warning for each port that hosts are told but can't reach, and for no other", async () => {
    const outcomes = new Set<boolean>();
    const property = fc.property(inputs, (args) => {
      const settings = tryOrUndefined(() => resolve(structuredClone(args)));
      fc.pre(settings !== undefined);
      const warnings = collectWarnings(settings).join("\n");
      const proxied = buildProxyEntries(settings.tproxy, address).map((entry) => entry.remote_port);
      const told = [
        ...[22, settings.monitorPort, ...proxied].map((port) => [port, "TCP"] as const),
        [settings.monitorPort, "UDP"] as const,
      ];
      for (const [port, protocol] of told) {
        const isReported = new RegExp(`port ${port} of|^expose.loadBalancerSourceRanges`, "m").test(
          warnings,
        );
        expect(isReported, `${protocol} ${port}: ${warnings}`).to.equal(
          !isAdmitted(settings, port, protocol),
        );
        outcomes.add(isReported);
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 400 });
    expect(outcomes.size).to.equal(2);
  });

  const tls = { selfSigned: {} };
  const internal = "one.one.svc.cluster.local";
  const cases: Record<string, [Partial<OpenNebulaArgs>, ...inputs: string[]]> = {
    "NAT in front of the load balancer": [
      {
        expose: {
          type: "LoadBalancer",
          annotations: { "metallb.io/loadBalancerIPs": "192.0.2.61" },
        },
        tproxy: { enabled: true },
        tls,
      },
    ],
    "an entry for a port of the user's forwarder": [
      { tproxy: { enabled: true, entries: [toEntry(80)] } },
    ],
    "an entry for OneGate's node port": [
      {
        expose: { type: "NodePort", nodePorts: { onegate: 30_030 } },
        tproxy: { enabled: true, onegate: false, entries: [toEntry(30_030, 5030)] },
      },
    ],
    "entries without OneGate, to which guests get no route": [
      { tproxy: { enabled: true, onegate: false, entries: [toEntry(80)] } },
      "tproxy",
    ],
    "an entry for OneGate that its URL bypasses": [
      {
        tproxy: { enabled: true, onegate: false, entries: [toEntry(5030, 5030)] },
        onegateEndpoint: `http://${address}:5030`,
      },
      "tproxy",
    ],
    "OneGate on another port of the proxy": [
      {
        tproxy: { enabled: true, onegate: false, entries: [toEntry(5030)] },
        onegateEndpoint: "http://169.254.16.9:8080",
      },
    ],
    "automatic addresses behind a load balancer": [
      { hostname: "auto", monitorAddress: "auto" },
      "hostname",
      "monitorAddress",
    ],
    "in-cluster names": [
      { monitorAddress: internal, tproxy: { enabled: true, onegateRemoteAddr: internal } },
      "monitorAddress",
      "tproxy.onegateRemoteAddr",
    ],
    "replicas on node ports without `monitorAddress`": [
      {
        expose: { type: "NodePort" },
        monitorAddress: undefined,
        replicas: 3,
        storage: { datastores: { accessMode: "ReadWriteMany" } },
      },
      "monitorAddress",
    ],
    "HTTPS through the proxy": [
      { tls, tproxy: { enabled: true }, onegateEndpoint: "https://169.254.16.9:5030" },
      "tproxy",
    ],
    "HTTP to OneGate's TLS port": [
      { tls, tproxy: { enabled: true, onegate: false, entries: [toEntry(15_030, 5030)] } },
    ],
    "a plain port that TLS closes on the node": [
      { tls, expose: { hostNetwork: true }, tproxy: { enabled: true, entries: [toEntry(2633)] } },
      "tproxy.entries[0]",
    ],
    "a URL of a disabled OneGate": [
      { services: { onegate: { enabled: false } }, onegateEndpoint: `http://${address}:5030` },
      "onegateEndpoint",
    ],
  };

  for (const [title, [args, ...expected]] of Object.entries(cases)) {
    it(`${expected.length === 0 ? "accepts" : "warns about"} ${title}`, () => {
      const warnings = listAddressContradictions(resolve(args));
      expect(warnings.map((warning) => warning.split(/[: ]/)[0])).to.deep.equal(expected);
    });
  }
});
