import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import {
  defaultMonitorPort,
  listeningPorts,
  type PortSettings,
  portTable,
} from "../../../../components/daemons";
import { packageRoot } from "../../../../components/util";

const resolved = { monitorPort: defaultMonitorPort, services: {}, tls: {} };
const all = { ...resolved, services: { oneform: { enabled: true }, oneks: { enabled: true } } };

const namesOf = (version: string, settings: Omit<PortSettings, "version"> = all): string[] =>
  listeningPorts({ version, ...settings }).map(({ name }) => name);

/** "2633 TCP" and so on. */
function exposedPorts(): string[] {
  const dockerfile = readFileSync(join(packageRoot(), "docker", "Dockerfile"), "utf8");
  return [...dockerfile.matchAll(/^EXPOSE (.+)$/gm)]
    .flatMap(([, ports = ""]) => ports.split(" "))
    .map((port) => (port.includes("/") ? port : `${port}/tcp`).replace("/", " ").toUpperCase());
}

describe("table of ports", () => {
  it("has OpenNebula's numbers, in the order that Services have them, as the Dockerfile", () => {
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
    // Of the roles that run unless users say otherwise.
    const usual = portTable.filter(({ name }) => !/^one(form|ks)/.test(name));
    expect(exposedPorts()).to.have.members(
      usual.map(({ number, protocol }) => `${number} ${protocol}`),
    );
  });
});

describe("ports of a front-end", () => {
  it("are those of its version, without gRPC before 7.2", () => {
    const names = portTable.map((port) => port.name);
    for (const version of ["7.2", "7.4.0", "8.0"]) expect(namesOf(version)).to.eql(names);
    expect(namesOf("7.0.1")).to.eql(names.filter((name) => !name.startsWith("grpc")));
  });

  it("lack those of roles that don't run, with and without TLS", () => {
    const plain = ["oned", "grpc", "oneflow", "onegate", "monitord-tcp", "monitord-udp", "ssh"];
    const services = { fireedge: { enabled: false } };
    expect(namesOf("7.4", { ...resolved, services, tls: undefined })).to.deep.equal(plain);
    const secured = ["oned", "grpc", "oneflow", "onegate"].map((name) => `${name}-tls`);
    expect(namesOf("7.4", { ...resolved, services })).to.deep.equal([...plain, ...secured]);
  });

  it("have a monitoring port whose name changes with it, in the length that Kubernetes allows", () => {
    const names = namesOf("7.4", { ...all, monitorPort: 65535 });
    expect(names).to.include.members(["mon-tcp-65535", "mon-udp-65535"]);
    expect(names.join()).not.to.contain("monitord");
    for (const name of [...names, ...portTable.map((port) => port.name)]) {
      expect(name).to.match(/^[a-z0-9]([a-z0-9-]{0,13}[a-z0-9])?$/);
    }
  });
});
