import { existsSync, readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { EngineEvent, OpType } from "@pulumi/pulumi/automation";
import { expect } from "chai";
import { AwaitedJobs } from "../../../../../../cli/commands/up/progress/engineEvents";
import { Progress } from "../../../../../../cli/commands/up/progress/jobLogs";
import { progressVariable } from "../../../../../../components/progress";
import { operationOnCluster } from "../../../../../support/apiStub";
import { begins, ends, fails, type Told } from "../../../../../support/engineEvents";

/** What the engine does with a Job of the front-end "one". */
function jobCalled(name: string, op: OpType = "create", planning = false): Told {
  const inputs = { metadata: { name: `${name}-1a2b3c4d`, namespace: "cloud" } };
  const type = "kubernetes:batch/v1:Job";
  return { op, planning, type, name, frontEnd: "one", inputs: [inputs, inputs] };
}

const enrolment = jobCalled("one-hypervisors");

describe("the Jobs that an update waits for", () => {
  const names = (...events: EngineEvent[]): string[] => {
    const jobs = new AwaitedJobs();
    events.forEach(jobs.hear);
    return jobs.all.map(({ name }) => name);
  };

  it("are those that it has made and that haven't ended", () => {
    const begun = [begins(enrolment), begins(jobCalled("one-start", "create-replacement"))];
    expect(names(...begun)).to.deep.equal(["one-hypervisors-1a2b3c4d", "one-start-1a2b3c4d"]);
    for (const end of [ends, fails]) {
      expect(names(...begun, end(enrolment))).to.deep.equal(["one-start-1a2b3c4d"]);
    }
  });

  it("aren't those of the preview, unchanged and deleted ones", () => {
    const others = (["same", "delete", "delete-replaced"] as const).map((op) =>
      begins(jobCalled(`one-${op}`, op)),
    );
    expect(names(begins(jobCalled("one-start", "create", true)), ...others)).to.deep.equal([]);
  });
});

describe("what up shows of a Job", () => {
  const { operation, cluster } = operationOnCluster();
  let time = 0;
  let progress: Progress;
  let told: string[];

  beforeEach(async () => {
    const older = { name: "old", creationTimestamp: "2026-01-01T00:00:00Z" };
    for (const { name, creationTimestamp } of [
      older,
      { name: "new", creationTimestamp: "2026-01-01T00:00:09Z" },
    ]) {
      const labels = { "job-name": "one-hypervisors-1a2b3c4d" };
      cluster.objects.push({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name, namespace: "cloud", labels, creationTimestamp },
        spec: { containers: [{ name: "hypervisors" }] },
      });
    }
    cluster.logs.set("old", "hypervisors: of a node that was drained\n");
    told = [];
    progress = new Progress(
      await cluster.api(),
      ({ name }, text) => void told.push(`${name}: ${text}`),
      () => time,
    );
    progress.hear(begins(enrolment));
  });

  /** What is told after the Job has printed this. */
  async function shown(log: string): Promise<string[]> {
    cluster.logs.set("new", log);
    told.length = 0;
    await progress.look();
    return told.map((text) => text.replace(/^one-hypervisors-1a2b3c4d: /, ""));
  }

  it("is the newest line of its newest pod, once a minute while it stays the same", async () => {
    const first = "hypervisors: waiting for another enrolment to end\n";
    expect(await shown("")).to.deep.equal([]);
    expect(await shown(first)).to.deep.equal(["waiting for another enrolment to end"]);
    const second = `${first}hypervisors: preparing kvm1, kvm2\n\n`;
    expect(await shown(second)).to.deep.equal(["preparing kvm1, kvm2"]);
    time += 59_000;
    expect(await shown(second)).to.deep.equal([]);
    time += 1000;
    expect(await shown(second)).to.deep.equal(["preparing kvm1, kvm2"]);
  });

  it("is one short line of text", async () => {
    expect(await shown("\u001B[31mred\u001B[0m\tand\u0007\rmore\n")).to.deep.equal([
      "red and more",
    ]);
    const reason = "one-0 isn't on a node: 0/1 nodes are available: 1 Insufficient cpu";
    const attempt =
      "no new claims to deallocate, preemption: 0/1 nodes are available: 1 No victims.";
    expect(await shown(`${reason}. ${attempt}\n`)).to.deep.equal([reason]);
    const [long = ""] = await shown("x".repeat(5000));
    expect(long).to.equal(`${"x".repeat(199)}…`);
  });

  it("is nothing after the Job has ended", async () => {
    progress.hear(ends(enrolment));
    expect(await shown("hypervisors: done\n")).to.deep.equal([]);
  });

  it("is nothing where the cluster refuses the log, until it gives it", async () => {
    cluster.refuses = (request) =>
      request.endsWith("/log") ? { code: 403, message: "pods/log is forbidden" } : undefined;
    expect(await shown("hypervisors: preparing kvm1\n")).to.deep.equal([]);
    cluster.refuses = () => undefined;
    expect(await shown("hypervisors: preparing kvm1\n")).to.deep.equal(["preparing kvm1"]);
  });

  it("gets to Pulumi while up runs with --details, and leaves no file behind", async () => {
    cluster.logs.set("new", "hypervisors: preparing kvm1\n");
    const { pulumi } = operation;
    pulumi.backends["https://cloud"] = { dev: {} };
    pulumi.events.up = [begins(enrolment)];
    let [file, lines] = ["", ""];
    pulumi.working = async ({ env }) => {
      file = env[progressVariable] ?? "";
      while ((lines = readFileSync(file, "utf8")) === "") await setTimeout(10);
    };
    expect((await operation.run("up --yes --details")).code).to.equal(0);
    expect(lines).to.contain("preparing kvm1\n");
    expect(existsSync(file)).to.equal(false);
  });
});
