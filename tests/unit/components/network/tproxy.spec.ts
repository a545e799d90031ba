import { expect } from "chai";
import {
  buildOnegateEndpointRule,
  type ProxiedService,
  listProxiedPorts,
  buildProxyEntries,
  resolveTransparentProxy,
  type TransparentProxy,
} from "../../../../components/network/tproxy";
import { Problems } from "../../../../components/validation/problems";
import {
  collectProblems,
  type ExpectedProblem,
  expectProblems,
} from "../../../support/validation/problems";

const entry = (servicePort: number, overrides: Partial<ProxiedService> = {}): ProxiedService => ({
  servicePort,
  remoteAddr: "198.51.100.7",
  remotePort: 80,
  ...overrides,
});
const resolve = (tproxy?: TransparentProxy) => resolveTransparentProxy(new Problems(), tproxy);

describe("the transparent proxy", () => {
  it("is disabled by default", () => {
    expect(resolve()).to.deep.equal({
      enabled: false,
      onegate: true,
      entries: [],
      frontEndPorts: [],
    });
    expect(buildProxyEntries(resolve(), "192.0.2.1")).to.deep.equal([]);
  });

  it("lists OneGate first, because hosts use the first entry for a port", () => {
    const networks = ["private", "0"];
    const entries = [entry(8080, { networks }), entry(8081)];
    expect(buildProxyEntries(resolve({ enabled: true, entries }), "192.0.2.1")).to.deep.equal([
      { service_port: 5030, remote_addr: "192.0.2.1", remote_port: 5030, encrypted: true },
      { service_port: 8080, remote_addr: "198.51.100.7", remote_port: 80, networks },
      { service_port: 8081, remote_addr: "198.51.100.7", remote_port: 80 },
    ]);
  });

  it("forwards the API for OneKS, unless an entry overrides that port", () => {
    const services = { oneks: { enabled: true } };
    const listEntries = (...entries: ProxiedService[]) =>
      buildProxyEntries(
        resolveTransparentProxy(new Problems(), { enabled: true, entries }, services),
        "192.0.2.1",
      ).map(({ service_port, remote_addr }) => [service_port, remote_addr]);
    expect(listEntries()).to.deep.equal([
      [5030, "192.0.2.1"],
      [2633, "192.0.2.1"],
    ]);
    expect(listEntries(entry(2633))).to.deep.equal([
      [5030, "192.0.2.1"],
      [2633, "198.51.100.7"],
    ]);
  });

  it("leaves OneGate's port to the entries with `onegate: false`", () => {
    const entries = [entry(8080), entry(5030)];
    const settings = resolve({ enabled: true, onegate: false, entries });
    const ports = buildProxyEntries(settings, "").map(({ service_port }) => service_port);
    expect(ports).to.deep.equal([8080, 5030]);
    expect(listProxiedPorts(settings)).to.deep.equal(ports);
  });

  const enabled = { enabled: true, entries: [entry(8080)] };
  const withoutOnegate = { ...enabled, onegate: false };
  for (const [endpoint, tproxy, pattern] of [
    ["http://169.254.16.9:5030", {}, /which is disabled\. Set `tproxy.enabled/],
    ["http://169.254.16.9:5030", enabled, undefined],
    ["http://169.254.16.9:8080/path", enabled, undefined],
    ["http://169.254.16.9", enabled, /port 80 .* only 5030, 8080\./],
    ["https://169.254.16.9", enabled, /port 443 of the/],
    ["http://192.0.2.1:5030", enabled, /^bypasses .*set `tproxy.onegate: false`/],
    ["http://192.0.2.1:5030", withoutOnegate, undefined],
    ["http://192.0.2.1:5030", {}, undefined],
    ["192.0.2.1:5030", enabled, /https? URL/i],
  ] as const) {
    it(`${pattern === undefined ? "accepts" : "rejects"} onegateEndpoint ${endpoint} with ${JSON.stringify(tproxy)}`, () => {
      const violation = buildOnegateEndpointRule(resolve(tproxy))(endpoint);
      if (pattern === undefined) expect(violation).to.equal(undefined);
      else expect(violation).to.match(pattern);
    });
  }

  const bad = { servicePort: 0, remoteAddr: "fd00::1", remotePort: 70000, networks: ["a/b"] };
  const invalid: readonly (readonly [title: string, TransparentProxy, ...ExpectedProblem[]])[] = [
    [
      "an entry for OneGate's port",
      { entries: [entry(5030)] },
      ["Duplicate", "tproxy.entries[0].servicePort"],
    ],
    [
      "a duplicate service port",
      { entries: [entry(80), entry(81), entry(80), entry(80)] },
      ["Duplicate", "tproxy.entries[2].servicePort"],
      ["Duplicate", "tproxy.entries[3].servicePort"],
    ],
    [
      "invalid ports, addresses and networks",
      { entries: [bad] },
      ...["servicePort", "remotePort", "networks[0]", "remoteAddr"].map(
        (field) => ["Invalid", `tproxy.entries[0].${field}`] as const,
      ),
    ],
    [
      "a URL as an address",
      { onegateRemoteAddr: "http://one" },
      ["Invalid", "tproxy.onegateRemoteAddr"],
    ],
    [
      "entries while it is disabled",
      { enabled: false, entries: [entry(80)] },
      ["Conflict", "tproxy.entries"],
    ],
  ];
  for (const [title, tproxy, ...expected] of invalid) {
    it(`rejects ${title}`, () => {
      const args = { enabled: true, ...tproxy };
      expectProblems(
        collectProblems((problems) => resolveTransparentProxy(problems, args)),
        ...expected,
      );
    });
  }
});
