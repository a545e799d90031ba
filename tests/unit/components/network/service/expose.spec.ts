import { expect } from "chai";
import {
  type Expose,
  resolveExpose,
  resolveMonitorPort,
} from "../../../../../components/network/service/expose";
import { Problems } from "../../../../../components/validation/problems";
import { collected } from "../../../../support/refusals";

const problemsOf = (expose: object): readonly string[] =>
  collected((problems) => resolveExpose(problems, expose));

const monitorProblems = (port: number, expose: Expose = {}): readonly string[] =>
  collected((problems) =>
    resolveMonitorPort(problems, port, resolveExpose(new Problems(), expose)),
  );

const balanced = { type: "LoadBalancer" } as const;
const nodePort = { type: "NodePort" } as const;
const externalIPs = ["192.0.2.1", "fd00::1"];

describe("how the front-end is exposed", () => {
  it("may be", () => {
    for (const expose of [
      { ...balanced, loadBalancerClass: "example.net/balancer" },
      { ...balanced, loadBalancerSourceRanges: ["192.0.2.0/24"] },
      { ...balanced, externalTrafficPolicy: "Local", nodePorts: { oned: 31000 } },
      { ...nodePort, externalTrafficPolicy: "Local", nodePorts: { oned: 30000, ssh: 32767 } },
      { ...nodePort, nodePorts: { oned: 2633 }, nodePortRange: "1024-9999" },
      ...["1-1", "1-65535", "65535-65535"].map((nodePortRange) => ({ ...nodePort, nodePortRange })),
      ...[{}, balanced, nodePort].map((type) => ({ ...type, externalIPs })),
      ...[balanced, nodePort, { externalIPs }, { hostNetwork: true }].map((way) => ({
        ...way,
        layout: "split",
      })),
    ]) {
      expect(problemsOf(expose), JSON.stringify(expose)).to.deep.equal([]);
    }
  });

  const useless = /no effect with expose\.type "ClusterIP"; leave (it|them) out, or use .*"LoadB/;
  const notInRange = /is outside the node port range 30000-32767; .*choose a whole number in it/;
  const noRange = /^expose\.nodePortRange: ".*" is not a range; write first and last/;
  const noPort =
    / is for a port that isn't there; the names are oned, grpc, .*ssh, .*and monitoring has/;
  const noAddress = /^expose\.externalIPs\[0\]: .* is not an IP address; write one such as/;
  for (const [text, ...exposed] of [
    [
      useless,
      { loadBalancerClass: "a" },
      { loadBalancerSourceRanges: ["192.0.2.0/24"] },
      { externalTrafficPolicy: "Local" },
      { nodePorts: { oned: 31000 } },
    ],
    [/"192\.0\.2\.1" is not a range/, { ...balanced, loadBalancerSourceRanges: ["192.0.2.1"] }],
    [/^expose\.loadBalancerClass: "a b" is not a class/, { ...balanced, loadBalancerClass: "a b" }],
    [/^expose\.layout: "split" gives UDP and TCP an address each .*; leave/, { layout: "split" }],
    [
      noAddress,
      ...["one.example.net", "192.0.2.0/24", "192.0.2.1:22", ""].map((address) => ({
        externalIPs: [address],
      })),
    ],
    [
      notInRange,
      ...[80, 29999, 32768, 31000.5].map((oned) => ({ ...nodePort, nodePorts: { oned } })),
    ],
    [
      noRange,
      ...["", "30000", "30000-", "a-b", "2-1", "1-65536", "0-100"].map((nodePortRange) => ({
        ...nodePort,
        nodePortRange,
      })),
    ],
    [noPort, ...["queue", "monitord-udp"].map((n) => ({ ...nodePort, nodePorts: { [n]: 31000 } }))],
    [/ssh: 31000 is given twice/, { ...nodePort, nodePorts: { oned: 31000, ssh: 31000 } }],
  ] as const) {
    it(`can't be what ${text.source.slice(0, 50)}`, () => {
      for (const expose of exposed) {
        const [first, ...others] = problemsOf(expose);
        expect(first, JSON.stringify(expose)).to.match(text);
        expect(others).to.deep.equal([]);
      }
    });
  }
});

describe("monitoring port", () => {
  it("may be any that oneadmin opens, and a node port where that is what hypervisors reach", () => {
    for (const [port, expose] of [
      [1024, {}],
      [40124, balanced],
      [31124, nodePort],
      [4124, { ...nodePort, nodePortRange: "4000-5000" }],
    ] as const) {
      expect(monitorProblems(port, expose)).to.deep.equal([]);
    }
  });

  for (const [text, ports, expose] of [
    [/^monitorPort: .* is not a port number; give/, [0, 70000, 4124.5], {}],
    [/^monitorPort: 21 .*oneadmin.*; choose/, [21], {}],
    [/is the port of "[a-z]+"; choose another one/, [22, 2633, 2634, 2616, 2474, 5030], {}],
    [
      /can't be a node port \(30000-32767\).*; write `monitorPort: 31124`/,
      [4124, 29999, 32768],
      nodePort,
    ],
    [/31000 is given to "oned" by/, [31000], { ...nodePort, nodePorts: { oned: 31000 } }],
  ] as const) {
    it(`can't be one that ${text.source.slice(0, 50)}`, () => {
      for (const port of ports) expect(monitorProblems(port, expose)[0]).to.match(text);
    });
  }
});
