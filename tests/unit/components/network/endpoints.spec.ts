import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { buildEndpoints } from "../../../../components/network/endpoints";
import {
  listExternalPorts,
  listLoopbackDaemons,
} from "../../../../components/network/service/externalPorts";
import type { OpenNebulaArgs } from "../../../../index";
import { resolveTestSettings } from "../../../support/pulumi/frontEndPod";
import { resolveOutput } from "../../../support/pulumi/sdkInternals";

const getEndpoints = (args: Partial<OpenNebulaArgs>, address = "192.0.2.1") =>
  resolveOutput(buildEndpoints(resolveTestSettings(args), pulumi.output(address)));

const tls = { selfSigned: {} };
const tproxy = { enabled: true, onegateRemoteAddr: "192.0.2.1" };

describe("the endpoints output", () => {
  for (const [variant, args, scheme] of [
    ["without TLS", {}, "http"],
    ["with TLS", { tls }, "https"],
  ] as const) {
    it(`has a URL or address for each daemon ${variant}`, async () => {
      expect(await getEndpoints(args)).to.deep.equal({
        xmlrpc: `${scheme}://192.0.2.1:2633/RPC2`,
        grpc: "192.0.2.1:2634",
        fireedge: `${scheme}://192.0.2.1:2616/fireedge/sunstone`,
        oneflow: `${scheme}://192.0.2.1:2474`,
        onegate: `${scheme}://192.0.2.1:5030`,
        ssh: "ssh://oneadmin@192.0.2.1:22",
      });
    });
  }

  it("puts an IPv6 address in brackets", async () => {
    const { xmlrpc, ssh } = await getEndpoints({}, "fd00::1");
    expect([xmlrpc, ssh]).to.deep.equal([
      "http://[fd00::1]:2633/RPC2",
      "ssh://oneadmin@[fd00::1]:22",
    ]);
  });

  it("uses OneGate's additional TLS port if the transparent proxy is enabled", async () => {
    expect((await getEndpoints({ tls, tproxy })).onegate).to.equal("https://192.0.2.1:15030");
  });

  it("omits daemons that are disabled or that the version lacks", async () => {
    const off = { enabled: false };
    const services = { fireedge: off, oneflow: off, onegate: off };
    expect(await getEndpoints({ version: "7.0", services })).to.have.all.keys("xmlrpc", "ssh");
  });
});

function listPorts(args: Partial<OpenNebulaArgs>): string[] {
  return listExternalPorts(resolveTestSettings(args)).map(
    ({ name, number, target }) => `${name} ${number} ${target}`,
  );
}

describe("the ports of the external Service", () => {
  it("keep their numbers with TLS, and target the TLS proxy", () => {
    expect(listPorts({ tls })).to.deep.equal([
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

  it("keep OneGate's port unencrypted for the transparent proxy, and add a TLS port", () => {
    const ports = listPorts({ tls, tproxy });
    expect(ports).to.include.members(["onegate 5030 5030", "onegate-tls 15030 15030"]);
  });

  it("omit disabled daemons", () => {
    const ports = listPorts({ tls, version: "7.0", services: { oneflow: { enabled: false } } });
    expect(ports.join()).not.to.match(/oneflow|grpc/);
  });
});

describe("the loopback-only daemons", () => {
  it("are those behind the TLS proxy, unless the transparent proxy or other replicas connect to them", () => {
    const storage = { datastores: { accessMode: "ReadWriteMany" } } as const;
    const listDaemons = (args: Partial<OpenNebulaArgs>) =>
      listLoopbackDaemons(resolveTestSettings(args)).join(" ");
    expect(listDaemons({})).to.equal("");
    expect(listDaemons({ tls })).to.equal("oned fireedge oneflow");
    expect(listDaemons({ tls, tproxy })).to.equal("oned fireedge oneflow");
    expect(listDaemons({ tls, replicas: 3, storage })).to.equal("fireedge oneflow");
  });
});
