import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { daemons } from "../../../../components/daemons/catalog";
import type { Probes } from "../../../../components/daemons/definition";
import { packageRoot } from "../../../../components/util";

function getProbes(name: string): Probes | undefined {
  return daemons.find((daemon) => daemon.name === name)?.probes;
}

describe("entrypoint scripts of the daemons", () => {
  it("check the port that the daemon's definition lists", () => {
    const directory = join(packageRoot(), "docker", "library", "roles");
    const checkedPorts = daemons.flatMap(({ name, ports }) => {
      const [, port] = /^daemon (\d+) /m.exec(readFileSync(join(directory, name), "utf8")) ?? [];
      return port === undefined ? [] : [[name, Number(port), ports[0]?.number]];
    });
    expect(checkedPorts).not.to.be.empty;
    for (const [name, port, listed] of checkedPorts) expect(port, String(name)).to.equal(listed);
  });
});

describe("daemon probes", () => {
  it("are exec probes that run an existing check of the healthy script", () => {
    const read = (...path: string[]) =>
      readFileSync(join(packageRoot(), "docker", ...path), "utf8");
    const checks = [...read("healthy").matchAll(/^([a-z-]+)\)/gm)].map(([, check]) => check);
    const isDaemon = (name: string) => /^daemon /m.test(read("library", "roles", name));
    checks.push(...daemons.map(({ name }) => name).filter(isDaemon));
    const probes = daemons.flatMap((daemon) => Object.values({ ...daemon.probes }));
    expect(probes).not.to.be.empty;
    for (const probe of probes) {
      expect(probe).not.to.have.any.keys("tcpSocket", "httpGet", "grpc");
      const [, check] = /healthy","([a-z-]+)"/.exec(JSON.stringify(probe)) ?? [];
      expect(checks).to.include(check);
    }
  });

  it("allow ten minutes for startup, and hours for oned's schema upgrade", () => {
    for (const { name, probes } of daemons) {
      if (probes.startupProbe === undefined) continue;
      const { periodSeconds, failureThreshold } = probes.startupProbe;
      const minSeconds = name === "oned" ? 4 * 3600 : 600;
      expect(Number(periodSeconds) * Number(failureThreshold)).to.be.at.least(minSeconds);
    }
  });

  it("exist for every daemon with a port, except sshd", () => {
    for (const { name, ports, probes } of daemons) {
      if (name === "sshd" || ports.length === 0) continue;
      expect(probes).to.have.property("startupProbe");
    }
  });

  it("check that oned responds, not only that its port is open", () => {
    const command = ["/usr/local/bin/healthy", "oned"];
    expect(getProbes("oned")?.startupProbe).to.have.deep.property("exec", { command });
    expect(getProbes("oned")?.readinessProbe).to.have.deep.property("exec", { command });
  });

  it("are omitted for the sidecars, so that oned starts without delay", () => {
    expect(getProbes("sshd")).to.deep.equal({});
  });
});
