import { expect } from "chai";
import { policySpec } from "../../../../components/network/policy/networkPolicy";
import { externalServiceSpec } from "../../../../components/network/service/services";
import { settingsOf } from "../../../support/podParts";
import { itJudges } from "../../../support/ruleTable";

const login = (value: string) => ({
  version: "7.0.1",
  settings: [{ file: "/etc/one/fireedge-server.conf", path: "auth", value }],
});
const place = { publicUrl: "https://cloud.example.net", ingress: {} };
const proxies = [{ range: "192.0.2.7/32" }];

itJudges("a FireEdge that believes its proxy", (args) => ({ ...login("remote"), ...args }), {
  allowed: [{ ...place, ...login("opennebula") }],
  refused: [
    [place, "access.proxies: must name the proxy, "],
    [{}, "access.proxies: must name the proxy, "],
    [{ access: { networkPolicy: false } }, "leave `access.networkPolicy` on"],
    [{ expose: { hostNetwork: true } }, "expose.hostNetwork: true opens port 2616"],
    [
      { access: { proxies }, expose: { type: "LoadBalancer" } },
      'expose.externalTrafficPolicy: "Cluster" hides who sends',
    ],
  ],
});

describe("Sunstone's port", () => {
  for (const [value, isOpen] of [
    ["remote", false],
    ["x509", false],
    ["opennebula", true],
  ] as const) {
    it(`is ${isOpen ? "open" : "closed"} to all but the proxy with "${value}"`, () => {
      const settings = settingsOf({ access: { proxies }, ...place, ...login(value) });
      const { ingress } = policySpec(settings);
      for (const ports of [externalServiceSpec(settings).ports, (ingress as unknown[])[1]]) {
        expect(JSON.stringify(ports)).to.contain('"port":2633');
        expect(JSON.stringify(ports).includes('"port":2616')).to.equal(isOpen);
      }
    });
  }
});
