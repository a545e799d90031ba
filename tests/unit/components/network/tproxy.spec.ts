import { expect } from "chai";
import {
  onegateEndpointRule,
  type ProxiedService,
  proxiedPorts,
  proxyEntries,
  resolveTransparentProxy,
  type TransparentProxy,
} from "../../../../components/network/tproxy";
import { Problems } from "../../../../components/validation/problems";
import { collected } from "../../../support/refusals";

const entry = (servicePort: number, more: Partial<ProxiedService> = {}): ProxiedService => ({
  servicePort,
  remoteAddr: "198.51.100.7",
  remotePort: 80,
  ...more,
});
const resolved = (tproxy?: TransparentProxy) => resolveTransparentProxy(new Problems(), tproxy);

describe("transparent proxy", () => {
  it("is off by default", () => {
    expect(resolved()).to.deep.equal({
      ...{ enabled: false, onegate: true },
      ...{ entries: [], own: [] },
    });
    expect(proxyEntries(resolved(), "192.0.2.1")).to.deep.equal([]);
  });

  it("proxies OneGate first, since the hosts take the first entry of a port", () => {
    const networks = ["private", "0"];
    const entries = [entry(8080, { networks }), entry(8081)];
    expect(proxyEntries(resolved({ enabled: true, entries }), "192.0.2.1")).to.deep.equal([
      { service_port: 5030, remote_addr: "192.0.2.1", remote_port: 5030 },
      { service_port: 8080, remote_addr: "198.51.100.7", remote_port: 80, networks },
      { service_port: 8081, remote_addr: "198.51.100.7", remote_port: 80 },
    ]);
  });

  it("proxies the API for OneKS, unless an entry leads elsewhere", () => {
    const services = { oneks: { enabled: true } };
    const entriesOf = (...entries: ProxiedService[]) =>
      proxyEntries(
        resolveTransparentProxy(new Problems(), { enabled: true, entries }, services),
        "192.0.2.1",
      ).map(({ service_port, remote_addr }) => [service_port, remote_addr]);
    expect(entriesOf()).to.deep.equal([
      [5030, "192.0.2.1"],
      [2633, "192.0.2.1"],
    ]);
    expect(entriesOf(entry(2633))).to.deep.equal([
      [5030, "192.0.2.1"],
      [2633, "198.51.100.7"],
    ]);
  });

  it("leaves OneGate's port to the entries where this OneGate isn't to be proxied", () => {
    const entries = [entry(8080), entry(5030)];
    const settings = resolved({ enabled: true, onegate: false, entries });
    const ports = proxyEntries(settings, "").map(({ service_port }) => service_port);
    expect(ports).to.deep.equal([8080, 5030]);
    expect(proxiedPorts(settings)).to.deep.equal(ports);
  });

  const on = { enabled: true, entries: [entry(8080)] };
  const past = { ...on, onegate: false };
  for (const [endpoint, tproxy, words] of [
    ["http://169.254.16.9:5030", {}, /which is off; set `tproxy.enabled/],
    ["http://169.254.16.9:5030", on, undefined],
    ["http://169.254.16.9:8080/path", on, undefined],
    ["http://169.254.16.9", on, /^is at port 80 .* takes 5030, 8080; give/],
    ["https://169.254.16.9", on, /^is at port 443 of the/],
    ["http://192.0.2.1:5030", on, /^bypasses .*set `tproxy.onegate: false`/],
    ["http://192.0.2.1:5030", past, undefined],
    ["http://192.0.2.1:5030", {}, undefined],
    ["192.0.2.1:5030", on, /^is not an http or https URL/],
  ] as const) {
    it(`${words === undefined ? "agrees with" : "contradicts"} ${endpoint} in ${JSON.stringify(tproxy)}`, () => {
      const told = onegateEndpointRule(resolved(tproxy))(endpoint);
      if (words === undefined) expect(told).to.equal(undefined);
      else expect(told).to.match(words);
    });
  }

  const bad = { servicePort: 0, remoteAddr: "fd00::1", remotePort: 70000, networks: ["a/b"] };
  const refused: readonly (readonly [what: string, TransparentProxy, ...told: string[]])[] = [
    ["OneGate's port a second time", { entries: [entry(5030)] }, "[0].servicePort: 5030 is taken"],
    [
      "a service port that is given twice",
      { entries: [entry(80), entry(81), entry(80), entry(80)] },
      "[2].servicePort: 80 is taken by an earlier entry",
      "[3].servicePort: ",
    ],
    [
      "ports, addresses and networks that are none",
      { entries: [bad] },
      ...["[0].servicePort: ", "[0].remoteAddr: ", "[0].remotePort: ", "[0].networks[0]: "],
    ],
    ["an address that is a URL", { onegateRemoteAddr: "http://one" }, ".onegateRemoteAddr: "],
    ["entries while it is off", { enabled: false, entries: [entry(80)] }, "1 entries have no ef"],
  ];
  for (const [what, tproxy, ...told] of refused) {
    it(`refuses ${what}`, () => {
      const problems = collected((all) =>
        resolveTransparentProxy(all, { enabled: true, ...tproxy }),
      );
      expect(problems).to.have.length(told.length);
      for (const words of told) expect(problems.join("\n")).to.contain(words);
    });
  }
});
