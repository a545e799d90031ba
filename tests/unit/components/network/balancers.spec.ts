import { expect } from "chai";
import {
  lostUdp,
  nodeSshWarnings,
  takesPortsAnew,
} from "../../../../components/network/service/warnings";
import type { Expose } from "../../../../index";
import { settingsOf } from "../../../support/podParts";

describe("port 22 of a node", () => {
  const balanced = { type: "LoadBalancer" } as const;
  const nodePorts = { nodePortRange: "22-32767", nodePorts: { ssh: 22 } };
  const loadBalancerClass = "a/b";

  // It stays with a Service in the cluster, or a balancer that the user names.
  const cases: readonly (readonly [start: string, expose: Expose])[] = [
    ['expose.type: "LoadBalancer" takes port 22. ', balanced],
    ["expose.externalIPs takes port 22 of these addresses. ", { externalIPs: ["192.0.2.1"] }],
    ["expose.nodePorts.ssh: 22", { ...balanced, ...nodePorts, loadBalancerClass }],
    ["", {}],
    ["", { ...balanced, loadBalancerClass }],
    ["", { ...balanced, annotations: { "metallb.io/address-pool": "public" } }],
  ];
  for (const [start, expose] of cases) {
    it(`${start === "" ? "stays" : "goes"} with ${JSON.stringify(expose)}`, () => {
      const warnings = nodeSshWarnings(settingsOf({ expose }).expose);
      expect(warnings).to.have.length(start === "" ? 0 : 1);
      for (const warning of warnings) {
        expect(warning.startsWith(start), warning).to.equal(true);
        expect(warning).to.match(/SSH server can't be reached any more; have that listen on an/);
      }
    });
  }

  it("is spoken of when the Service is made or takes other addresses, and not again", () => {
    const spec = { type: "LoadBalancer", ports: [] };
    expect(takesPortsAnew({ newInputs: { spec } })).to.equal(true);
    const after = (oldSpec: object) =>
      takesPortsAnew({ oldInputs: { spec: oldSpec }, newInputs: { spec } });
    expect(after({ type: "ClusterIP" })).to.equal(true);
    expect(after({ ...spec, externalIPs: ["192.0.2.1"] })).to.equal(true);
    expect(after({ ...spec, ports: [{}] })).to.equal(false);
  });
});

describe("UDP through a load balancer of AWS", () => {
  const key = "service.beta.kubernetes.io/aws-load-balancer";
  const aws = { loadBalancerClass: "service.k8s.aws/nlb" };

  it("is lost where TCP has another node port, unless it goes to the pod's address", () => {
    const told = (expose: object, annotations: Record<string, string>, udp?: number) =>
      lostUdp(expose, annotations, [
        { port: 22, protocol: "TCP", nodePort: 30022 },
        { port: 4124, protocol: "TCP", ...(udp === undefined ? {} : { nodePort: 31001 }) },
        { port: 4124, protocol: "UDP", ...(udp === undefined ? {} : { nodePort: udp }) },
      ]);
    const text =
      /UDP doesn't arrive.*port 4124.*\(31001 and 31002\); add "\S+-nlb-target-type": "ip"/;
    expect(told(aws, {}, 31002)).to.match(text);
    expect(told({}, { [`${key}-type`]: "external" }, 31002)).to.match(text);
    expect(told(aws, {}, 31001)).to.equal(undefined);
    expect(told(aws, {})).to.equal(undefined);
    expect(told(aws, { [`${key}-nlb-target-type`]: "ip" }, 31002)).to.equal(undefined);
    expect(told({}, {}, 31002)).to.equal(undefined);
  });
});
