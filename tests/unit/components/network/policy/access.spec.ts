import { expect } from "chai";
import { policySpec } from "../../../../../components/network/policy/networkPolicy";
import type { OpenNebulaArgs } from "../../../../../index";
import { settingsOf } from "../../../../support/podParts";
import { itJudges } from "../../../../support/ruleTable";

const balanced = { type: "LoadBalancer" } as const;
const local = { ...balanced, externalTrafficPolicy: "Local" } as const;
const hypervisorRanges = ["198.51.100.0/24"];
const clientRanges = ["192.0.2.0/24", "2001:db8::/32"];
const access = { hypervisorRanges, clientRanges };
const hypervisors = [
  { name: "kvm1", address: "198.51.100.7" },
  { name: "kvm2", address: "203.0.113.9" },
  { name: "kvm3.example.net" },
];

describe("who may reach the front-end", () => {
  it("is everybody, unless it is said", () => {
    expect(settingsOf({}).access).to.equal(undefined);
    expect(settingsOf({ access: {} }).access).to.include({ networkPolicy: true });
  });

  it("is told to the load balancer too, where both kinds are named", () => {
    const ranges = (args: Partial<OpenNebulaArgs>) =>
      settingsOf(args).expose.loadBalancerSourceRanges;
    expect(ranges({ access, expose: local })).to.deep.equal([...hypervisorRanges, ...clientRanges]);
    expect(ranges({ access: { clientRanges }, expose: local })).to.equal(undefined);
    const own = ["203.0.113.0/24"];
    const given = { ...local, loadBalancerSourceRanges: own };
    expect(ranges({ access, expose: given })).to.deep.equal(own);
    expect(ranges({ access })).to.equal(undefined);
    const proxies = [{ range: "203.0.113.9/32" }, { namespace: "proxies" }];
    const proxied = { access: { ...access, proxies }, expose: local };
    expect(ranges(proxied)).to.deep.equal([...hypervisorRanges, ...clientRanges, "203.0.113.9/32"]);
    const ingress = { publicUrl: "https://cloud.example.net", ingress: {} };
    expect(ranges({ ...proxied, ...ingress })).to.deep.equal([
      ...hypervisorRanges,
      ...clientRanges,
    ]);
  });
});

itJudges("arguments of who may reach the front-end", (args) => ({ access, ...args }), {
  allowed: [{ access: { ...access, networkPolicy: false }, expose: balanced }],
  refused: [
    [{ access: { clientRanges: ["192.0.2.1"] } }, "access.clientRanges[0]"],
    [{ expose: balanced }, 'externalTrafficPolicy: "Cluster" shows the pod the addresses of nodes'],
    [{ monitorPort: 31124, expose: { type: "NodePort" } }, 'set it to "Local", or set `access.'],
    [{ hostname: "node1", expose: { hostNetwork: true } }, "no effect with `expose.hostNetwork`"],
    [{ hypervisors }, "shuts out hypervisors that are listed (203.0.113.9); add their range"],
    [{ access: { destinations: [{ range: "a" }] } }, 'destinations[0].range: "a" is not a range'],
    [
      { access: { destinations: [{ range: "0.0.0.0/0", ports: [443, 0] }] } },
      "access.destinations[0].ports[1]: 0 is not a port number",
    ],
    [
      { access: { proxies: [{ namespace: "ingress", range: "192.0.2.0/24" }] } },
      "access.proxies[0]: needs either `namespace` or `range`",
    ],
    [{ access: { collectors: [{ range: "192.0.2.1" }] } }, "access.collectors[0].range"],
    [
      { access: { networkPolicy: false, destinations: [] } },
      "access.destinations: has no effect with `access.networkPolicy: false`",
    ],
  ],
});

describe("the policy of the front-end", () => {
  /** Who reaches which ports, in a line for each rule. */
  const rulesOf = (args: Partial<OpenNebulaArgs>): string[] => {
    const { ingress } = policySpec(settingsOf({ access, ...args }));
    return (ingress as { from?: unknown; ports?: { port: string }[] }[]).map(
      ({ from, ports }) =>
        `${JSON.stringify(from)} ${ports?.map(({ port }) => port).join(" ") ?? "all"}`,
    );
  };

  it("lets each kind reach its own ports, and the pods each other", () => {
    const labels = { "app.kubernetes.io/name": "opennebula", "app.kubernetes.io/instance": "one" };
    expect(rulesOf({})).to.deep.equal([
      '[{"ipBlock":{"cidr":"198.51.100.0/24"}}] 5030 4124 4124 22',
      '[{"ipBlock":{"cidr":"192.0.2.0/24"}},{"ipBlock":{"cidr":"2001:db8::/32"}}] 2633 2634 2616 2474',
      `${JSON.stringify([{ podSelector: { matchLabels: labels } }])} all`,
    ]);
  });

  it("lets hypervisors reach what they proxy for the machines of OneKS", () => {
    const services = { oneks: { enabled: true } };
    const tproxy = { enabled: true, onegateRemoteAddr: "192.0.2.9" };
    expect(rulesOf({ services, tproxy })[0]).to.match(/ 2633 5030 4124 4124 22$/);
  });

  it("lets a proxy of the user's reach Sunstone, by its namespace or range", () => {
    const proxies = [{ namespace: "auth" }, { range: "203.0.113.0/24" }];
    const matchLabels = { "kubernetes.io/metadata.name": "auth" };
    const from = [{ namespaceSelector: { matchLabels } }, { ipBlock: { cidr: "203.0.113.0/24" } }];
    expect(rulesOf({ access: { ...access, proxies } })[2]).to.equal(`${JSON.stringify(from)} 2616`);
  });

  it("is about the ports of TLS where that is spoken", () => {
    expect(rulesOf({ tls: { selfSigned: {} } })[1]).to.match(/ 12633 12634 12616 12474$/);
  });
});
