import { expect } from "chai";
import { docker } from "../support/image/docker";
import { eventually } from "../support/util/eventually";
import type { Pod } from "./support/pod";
import type { RunningContainer } from "./support/runningContainer";
import { usePod } from "./support/suiteHooks";

const checksumVolume = "cd /pod/data && find . | sort && find . -type f | sort | xargs sha256sum";

describe("data volume lock", () => {
  const pod = usePod();
  let other: Pod;
  let oned: RunningContainer;

  before(async () => {
    await addPodDnsName();
    await pod.complete("prepare");
    oned = await pod.start("oned", { OPENNEBULA_POD: "one-0" }, "no");
    await oned.waitUntilHealthy("oned");
    other = await pod.createNeighbor();
  });

  after(() => other.remove());

  // Writes the /etc/hosts entry that a kubelet writes for a StatefulSet pod.
  async function addPodDnsName(): Promise<void> {
    const line = `$(awk 'END { print $1 }' /etc/hosts) one-0.one-headless.clouds.svc.cluster.local $HOSTNAME`;
    const script = `sed '$d' /etc/hosts >/tmp/hosts; echo "${line}" >>/tmp/hosts; cat /tmp/hosts >/etc/hosts`;
    await docker(["exec", "--user", "0", pod.name, "bash", "-c", script]);
  }

  const writingCommands = ["prepare", "database", "oned"];

  it("stops a second front-end before it changes anything, and reports the lock holder", async () => {
    const setVersion = (version: string) =>
      pod.asRoot(
        `sqlite3 -cmd '.timeout 30000' /pod/data/home/one.db "UPDATE local_db_versioning SET version = '${version}'"`,
      );
    await setVersion("7.2.0");
    // A paused container keeps the lock, but can't write to the volume.
    await docker(["pause", oned.container]);
    const before = await pod.asRoot(checksumVolume);
    // Run in parallel, because each command first waits in case the lock holder is terminating.
    const results = await Promise.all(writingCommands.map((command) => other.run(command)));
    const after = await pod.asRoot(checksumVolume);
    await docker(["unpause", oned.container]);
    await setVersion("7.4.0");
    expect(after).to.equal(before);
    for (const [index, { code, stderr }] of results.entries()) {
      expect(code).to.equal(75);
      expect(stderr).to.match(
        new RegExp(
          `^${writingCommands[index] ?? ""}: the data volume is in use by pod one-0 in namespace clouds \\(role oned, since [-\\dT:]+Z\\), ` +
            "and sharing it would corrupt the database\\. .*\n$",
        ),
      );
    }
  });

  it("passes to a waiting front-end as soon as oned is killed", async () => {
    const waiting = await other.start("prepare", {}, "no");
    await eventually("the second front-end waits for the lock", async () => {
      return (await waiting.run("pgrep", "-x", "flock")).code === 0;
    });
    await oned.run("bash", "-c", "kill -9 $(pgrep -o -x 'oned|ruby')");
    await eventually("the container exits with oned", async () => {
      return (await oned.state("Running")) === "false";
    });
    await eventually("prepare has finished in the second pod", async () => {
      return (await waiting.state("Running")) === "false";
    });
    expect(await waiting.state("ExitCode")).to.equal("0");
    await other.complete("database");
    const next = await other.start("oned");
    await next.waitUntilHealthy("oned");
    const { code, stderr } = await pod.run("prepare");
    expect(code).to.equal(75);
    expect(stderr).to.contain("the data volume is in use by pod ");
    await next.stop();
  });

  it("rejects a second replica of a single-replica StatefulSet", async () => {
    const before = await pod.asRoot(checksumVolume);
    const second = { OPENNEBULA_POD: "one-1" };
    for (const { code, stderr } of await Promise.all(
      writingCommands.map((command) => pod.run(command, second)),
    )) {
      expect(code).to.equal(1);
      expect(stderr).to.match(
        /: one-1 is a second replica of a front-end.*scale the StatefulSet back to 1 replica\.\n$/,
      );
    }
    expect(await pod.asRoot(checksumVolume)).to.equal(before);
  });
});
