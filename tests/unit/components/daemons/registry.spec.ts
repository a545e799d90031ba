import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { Probes } from "../../../../components/daemons/daemon";
import { daemons } from "../../../../components/daemons/registry";
import { packageRoot } from "../../../../components/util";

function probesOf(name: string): Probes | undefined {
  return daemons.find((role) => role.name === name)?.probes;
}

describe("scripts of the roles", () => {
  it("wait for an answer on the port that the table has", () => {
    const folder = join(packageRoot(), "docker", "library", "roles");
    const asked = daemons.flatMap(({ name, ports }) => {
      const [, port] = /^daemon (\d+) /m.exec(readFileSync(join(folder, name), "utf8")) ?? [];
      return port === undefined ? [] : [[name, Number(port), ports[0]?.number]];
    });
    expect(asked).not.to.be.empty;
    for (const [name, port, listed] of asked) expect(port, String(name)).to.equal(listed);
  });
});

describe("probes", () => {
  it("ask in the container, by a word that `healthy` knows", () => {
    const read = (...path: string[]) =>
      readFileSync(join(packageRoot(), "docker", ...path), "utf8");
    const words = [...read("healthy").matchAll(/^([a-z-]+)\)/gm)].map(([, word]) => word);
    const isDaemon = (name: string) => /^daemon /m.test(read("library", "roles", name));
    words.push(...daemons.map(({ name }) => name).filter(isDaemon));
    const probes = daemons.flatMap((daemon) => Object.values({ ...daemon.probes }));
    expect(probes).not.to.be.empty;
    for (const probe of probes) {
      expect(probe).not.to.have.any.keys("tcpSocket", "httpGet", "grpc");
      const [, word] = /healthy","([a-z-]+)"/.exec(JSON.stringify(probe)) ?? [];
      expect(words).to.include(word);
    }
  });

  it("wait ten minutes for a start, and hours for oned's, so that a schema upgrade can end", () => {
    for (const { name, probes } of daemons) {
      if (probes.startupProbe === undefined) continue;
      const { periodSeconds, failureThreshold } = probes.startupProbe;
      const least = name === "oned" ? 4 * 3600 : 600;
      expect(Number(periodSeconds) * Number(failureThreshold)).to.be.at.least(least);
    }
  });

  it("are there for every role that listens for others, but for sshd", () => {
    for (const { name, ports, probes } of daemons) {
      if (name === "sshd" || ports.length === 0) continue;
      expect(probes).to.have.property("startupProbe");
    }
  });

  it("ask oned for an answer, not only for an open port", () => {
    const command = ["/usr/local/bin/healthy", "oned"];
    expect(probesOf("oned")?.startupProbe).to.have.deep.property("exec", { command });
    expect(probesOf("oned")?.readinessProbe).to.have.deep.property("exec", { command });
  });

  it("don't hold oned back until the sidecars before it have been asked", () => {
    expect(probesOf("sshd")).to.deep.equal({});
    expect(probesOf("ssh-agent")).to.deep.equal({});
  });
});
