import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { endpointsOf } from "../../../../components/network/endpoints";
import {
  externalPorts,
  loopbackDaemons,
} from "../../../../components/network/service/externalPorts";
import type { OpenNebulaArgs } from "../../../../index";
import { settingsOf } from "../../../support/podParts";
import { valueOf } from "../../../support/settle";

const endpoints = (args: Partial<OpenNebulaArgs>, address = "192.0.2.1") =>
  valueOf(endpointsOf(settingsOf(args), pulumi.output(address)));

const tls = { selfSigned: {} };
const tproxy = { enabled: true, onegateRemoteAddr: "192.0.2.1" };

describe("endpoints", () => {
  for (const [what, args, scheme] of [
    ["as their clients take them", {}, "http"],
    ["with TLS", { tls }, "https"],
  ] as const) {
    it(`are written ${what}`, async () => {
      expect(await endpoints(args)).to.deep.equal({
        xmlrpc: `${scheme}://192.0.2.1:2633/RPC2`,
        grpc: "192.0.2.1:2634",
        fireedge: `${scheme}://192.0.2.1:2616/fireedge/sunstone`,
        oneflow: `${scheme}://192.0.2.1:2474`,
        onegate: `${scheme}://192.0.2.1:5030`,
        ssh: "ssh://oneadmin@192.0.2.1:22",
      });
    });
  }

  it("have an address of IPv6 in brackets", async () => {
    const { xmlrpc, ssh } = await endpoints({}, "fd00::1");
    expect([xmlrpc, ssh]).to.deep.equal([
      "http://[fd00::1]:2633/RPC2",
      "ssh://oneadmin@[fd00::1]:22",
    ]);
  });

  it("have OneGate's TLS beside the port that the hypervisors' proxy connects to", async () => {
    expect((await endpoints({ tls, tproxy })).onegate).to.equal("https://192.0.2.1:15030");
  });

  it("are none for roles that don't run, and for versions that don't have them", async () => {
    const off = { enabled: false };
    const services = { fireedge: off, oneflow: off, onegate: off };
    expect(await endpoints({ version: "7.0", services })).to.have.all.keys("xmlrpc", "ssh");
  });
});

function portsOf(args: Partial<OpenNebulaArgs>): string[] {
  return externalPorts(settingsOf(args)).map(
    ({ name, number, target }) => `${name} ${number} ${target}`,
  );
}

describe("the ports of the external Service", () => {
  it("keep their numbers with TLS, and lead there", () => {
    expect(portsOf({ tls })).to.deep.equal([
      "oned 2633 12633",
      "grpc 2634 12634",
      "fireedge 2616 12616",
      "oneflow 2474 12474",
      "onegate 5030 15030",
      "monitord-tcp 4124 4124",
      "monitord-udp 4124 4124",
      "ssh 22 22",
    ]);
  });

  it("leave OneGate's plain to the hypervisors' proxy, and give TLS one beside it", () => {
    const ports = portsOf({ tls, tproxy });
    expect(ports).to.include.members(["onegate 5030 5030", "onegate-tls 15030 15030"]);
  });

  it("are none of roles that don't run", () => {
    const ports = portsOf({ tls, version: "7.0", services: { oneflow: { enabled: false } } });
    expect(ports.join()).not.to.match(/oneflow|grpc/);
  });
});

describe("the roles that only their own pod reaches", () => {
  it("are those that TLS stands before, unless the proxy or other pods connect to them", () => {
    const storage = { datastores: { accessMode: "ReadWriteMany" } } as const;
    const hidden = (args: Partial<OpenNebulaArgs>) => loopbackDaemons(settingsOf(args)).join(" ");
    expect(hidden({})).to.equal("");
    expect(hidden({ tls })).to.equal("oned fireedge oneflow onegate");
    expect(hidden({ tls, tproxy })).to.equal("oned fireedge oneflow");
    expect(hidden({ tls, replicas: 3, storage })).to.equal("fireedge oneflow onegate");
  });
});
