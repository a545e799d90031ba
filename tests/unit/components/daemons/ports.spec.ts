import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import {
  defaultMonitorPort,
  getListeningPorts,
  type PortSettings,
  portTable,
} from "../../../../components/daemons";
import { packageRoot } from "../../../../components/util";

const resolved = { monitorPort: defaultMonitorPort, services: {}, tls: {} };
const all = { ...resolved, services: { oneform: { enabled: true }, oneks: { enabled: true } } };

const listPortNames = (version: string, settings: Omit<PortSettings, "version"> = all): string[] =>
  getListeningPorts({ version, ...settings }).map(({ name }) => name);

/** Lists the ports that the Dockerfile exposes, such as "2633 TCP". */
function listExposedPorts(): string[] {
  const dockerfile = readFileSync(join(packageRoot(), "docker", "Dockerfile"), "utf8");
  return [...dockerfile.matchAll(/^EXPOSE (.+)$/gm)]
    .flatMap(([, ports = ""]) => ports.split(" "))
    .map((port) => (port.includes("/") ? port : `${port}/tcp`).replace("/", " ").toUpperCase());
}

describe("port table", () => {
  it("lists OpenNebula's ports in Service order, and matches the Dockerfile", () => {
    expect(portTable.map(({ name, number, protocol }) => `${name} ${number} ${protocol}`)).to.eql([
      "oned 2633 TCP",
      "grpc 2634 TCP",
      "fireedge 2616 TCP",
      "oneflow 2474 TCP",
      "onegate 5030 TCP",
      "monitord-tcp 4124 TCP",
      "monitord-udp 4124 UDP",
      "ssh 22 TCP",
      "oned-tls 12633 TCP",
      "grpc-tls 12634 TCP",
      "fireedge-tls 12616 TCP",
      "oneflow-tls 12474 TCP",
      "onegate-tls 15030 TCP",
      "oneform 13013 TCP",
      "oneks 10780 TCP",
      "oneform-tls 23013 TCP",
      "oneks-tls 20780 TCP",
    ]);
    // The Dockerfile exposes only the ports of daemons that are enabled by default.
    const defaultPorts = portTable.filter(({ name }) => !/^one(form|ks)/.test(name));
    expect(listExposedPorts()).to.have.members(
      defaultPorts.map(({ number, protocol }) => `${number} ${protocol}`),
    );
  });
});

describe("listening ports of a front-end", () => {
  it("include gRPC only from OpenNebula 7.2", () => {
    const names = portTable.map((port) => port.name);
    for (const version of ["7.2", "7.4.0", "8.0"]) expect(listPortNames(version)).to.eql(names);
    expect(listPortNames("7.0.1")).to.eql(names.filter((name) => !name.startsWith("grpc")));
  });

  it("omit disabled daemons, with and without TLS", () => {
    const plain = ["oned", "grpc", "oneflow", "onegate", "monitord-tcp", "monitord-udp", "ssh"];
    const services = { fireedge: { enabled: false } };
    expect(listPortNames("7.4", { ...resolved, services, tls: undefined })).to.deep.equal(plain);
    const secured = ["oned", "grpc", "oneflow", "onegate"].map((name) => `${name}-tls`);
    expect(listPortNames("7.4", { ...resolved, services })).to.deep.equal([...plain, ...secured]);
  });

  it("include a custom monitoring port number in the port name, within the Kubernetes length limit", () => {
    const names = listPortNames("7.4", { ...all, monitorPort: 65535 });
    expect(names).to.include.members(["mon-tcp-65535", "mon-udp-65535"]);
    expect(names.join()).not.to.contain("monitord");
    for (const name of [...names, ...portTable.map((port) => port.name)]) {
      expect(name).to.match(/^[a-z0-9]([a-z0-9-]{0,13}[a-z0-9])?$/);
    }
  });
});
