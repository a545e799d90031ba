import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { median, quantile } from "simple-statistics";
import { eventually } from "../../support/docker";
import { readLoadBalancerIp } from "../../support/outcome";
import { EngineProject } from "../../support/project";
import { namedRepository } from "../../support/repository";
import { skipBecause } from "../../support/skip";
import { Writers } from "../../support/writers";
import { type Loss, losses, type Recovery, Zone } from "../../support/zone";

const name = "zone-test";
const password = "A-password-of-the-zone-test";
const roles = ["hem", "fireedge", "guacd", "oneflow", "onegate", "sshd"];
/** Losses of a leader: each kind once, unless more are asked for. */
const asked = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 0);
/** An upgrade begins with it, where the repository has it. */
const formerVersion = process.env["OPENNEBULA_TEST_FORMER_VERSION"];

describe("a front-end with several replicas, from its first `up` to its last", function () {
  this.timeout(600_000 + asked * 60_000);
  const zone = new Zone({ namespace: name, name });
  // Who wrote in which step: all that they were told is to be there in the end.
  const all: Writers[] = [];
  let project: EngineProject;
  let newest: string;
  let address: string;

  before(async function () {
    const named = namedRepository();
    if (named === undefined) skipBecause(this, "the stand-in of oned ships no records to others");
    newest = named.version;
    project = await EngineProject.withFrontEnd(name);
    await project.configure({ version: formerVersion ?? newest });
    await project.configureSecret("credentials.oneadminPassword", password);
    // Three pods have to find room on a small node, and oned keeps its own share.
    for (const role of roles) {
      await project.configure({ [`services.${role}.resources.requests.cpu`]: "1m" });
    }
    await project.configure({ "storage.datastores.accessMode": "ReadWriteMany" });
    await project.stack.up();
    address = await readLoadBalancerIp(name);
  });

  after(() => project.end(name));

  /** Writes while something goes on, and tells how long nobody could. */
  async function writing(step: string, work: (writers: Writers) => Promise<void>): Promise<void> {
    const writers = new Writers({ address, password }, `step-${all.length}`);
    all.push(writers);
    await writers.start();
    const begun = Date.now();
    await work(writers).finally(() => writers.stop());
    const pauses = writers.listPausesSince(begun).map((pause) => pause.toFixed(1));
    tell(
      `${step}: ${writers.acknowledged.length} writes, none for ${pauses.join(", ") || "at most 1"} s`,
    );
    expect(await writers.findLost()).to.deep.equal([]);
  }

  async function update(step: string): Promise<void> {
    await writing(step, async () => {
      await project.stack.up();
    });
  }

  /** The pods' databases are alike as soon as the last record is carried out. */
  async function areAlike(): Promise<void> {
    const alike = async (): Promise<boolean> => new Set(await zone.users(3)).size === 1;
    await eventually("the databases are alike", alike);
  }

  it("grows from one to three", async () => {
    await project.configure({ replicas: "3" });
    await update("1 -> 3");
    await areAlike();
  });

  it("is led by another pod after each loss of its leader", async () => {
    const kinds = await losses();
    const found: [Loss, Recovery][] = [];
    await writing("losses", async (writers) => {
      for (let round = 0; round < Math.max(asked, kinds.length); round += 1) {
        const loss = kinds[round % kinds.length];
        if (loss !== undefined) found.push([loss, await zone.lose(loss, writers)]);
      }
    });
    for (const kind of ["all", ...kinds.map(({ name }) => name)]) {
      const of = found.filter(([loss]) => kind === "all" || loss.name === kind);
      tell(
        summary(
          kind,
          of.map(([, one]) => one),
        ),
      );
    }
    await areAlike();
  });

  it("gets another image", async () => {
    appendFileSync(join(project.folder, "docker", "healthy"), "# another image\n");
    await update("another image");
    await areAlike();
  });

  it("gets another hostname", async () => {
    await project.configure({ hostname: "one.example.net" });
    await update("another hostname");
  });

  it("gets a newer version", async function () {
    if (formerVersion === undefined) {
      skipBecause(this, "OPENNEBULA_TEST_FORMER_VERSION names no version to begin with");
    }
    await project.configure({ version: newest });
    await update(`${formerVersion} -> ${newest}`);
    await areAlike();
  });

  it("goes on alone", async () => {
    await project.configure({ replicas: "1" });
    await update("3 -> 1");
  });

  it("has everything after it was destroyed and made again", async () => {
    await project.stack.destroy();
    await project.stack.up();
    address = await readLoadBalancerIp(name);
    for (const writers of all) expect(await writers.findLost(address)).to.deep.equal([]);
  });
});

function tell(text: string): void {
  process.stdout.write(`      ${text}\n`);
}

/** Median, 95th percentile and maximum of each figure. */
function summary(kind: string, found: readonly Recovery[]): string {
  const figures = (["leader", "writes", "follower", "ready"] as const).map((figure) => {
    const values = found.map((recovery) => recovery[figure]);
    const told = [median(values), quantile(values, 0.95), Math.max(...values)];
    return `${figure} ${told.map((value) => value.toFixed(1)).join(" / ")} s`;
  });
  return `${kind}: n = ${found.length}, ${figures.join(", ")}`;
}
