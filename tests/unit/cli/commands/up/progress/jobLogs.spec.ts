import { existsSync, readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { EngineEvent, OpType } from "@pulumi/pulumi/automation";
import { expect } from "chai";
import { AwaitedJobs } from "../../../../../../cli/commands/up/progress/events";
import { abortIfStuck, JobLogPoller } from "../../../../../../cli/commands/up/progress/jobLogs";
import { progressVariable } from "../../../../../../components/progress";
import {
  buildStepStartEvent,
  buildStepDoneEvent,
  buildStepFailedEvent,
  type FakeStep,
} from "../../../../../support/cli/engineEvents";
import {
  useCliWithFakeCluster,
  useFakeApiServer,
} from "../../../../../support/kubernetes/fakeApiServer";

/** Builds an engine step for a Job of the front-end "one". */
function buildJobStep(name: string, op: OpType = "create", planning = false): FakeStep {
  const inputs = { metadata: { name: `${name}-1a2b3c4d`, namespace: "cloud" } };
  const type = "kubernetes:batch/v1:Job";
  return { op, planning, type, name, frontEnd: "one", inputs: [inputs, inputs] };
}

const enrollment = buildJobStep("one-hypervisors");

describe("AwaitedJobs", () => {
  const names = (...events: EngineEvent[]): string[] => {
    const jobs = new AwaitedJobs();
    events.forEach(jobs.onEvent);
    return jobs.all.map(({ name }) => name);
  };

  it("tracks a Job from its creation until it succeeds or fails", () => {
    const started = [
      buildStepStartEvent(enrollment),
      buildStepStartEvent(buildJobStep("one-start", "create-replacement")),
    ];
    expect(names(...started)).to.deep.equal(["one-hypervisors-1a2b3c4d", "one-start-1a2b3c4d"]);
    for (const end of [buildStepDoneEvent, buildStepFailedEvent]) {
      expect(names(...started, end(enrollment))).to.deep.equal(["one-start-1a2b3c4d"]);
    }
  });

  it("ignores previewed, unchanged and deleted Jobs", () => {
    const others = (["same", "delete", "delete-replaced"] as const).map((op) =>
      buildStepStartEvent(buildJobStep(`one-${op}`, op)),
    );
    expect(
      names(buildStepStartEvent(buildJobStep("one-start", "create", true)), ...others),
    ).to.deep.equal([]);
  });
});

describe("JobLogPoller", () => {
  const { operation, cluster } = useCliWithFakeCluster();
  let time = 0;
  let poller: JobLogPoller;
  let reported: string[];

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
    reported = [];
    poller = new JobLogPoller(
      await cluster.api(),
      ({ name }, text) => void reported.push(`${name}: ${text}`),
      () => time,
    );
    poller.onEvent(buildStepStartEvent(enrollment));
  });

  /** Sets the log of the newest pod, and returns the lines that the next poll reports. */
  async function poll(log: string): Promise<string[]> {
    cluster.logs.set("new", log);
    reported.length = 0;
    await poller.poll();
    return reported.map((text) => text.replace(/^one-hypervisors-1a2b3c4d: /, ""));
  }

  it("reports the last line of the newest pod, and repeats an unchanged line every minute", async () => {
    const first = "hypervisors: waiting for another enrolment to end\n";
    expect(await poll("")).to.deep.equal([]);
    expect(await poll(first)).to.deep.equal(["waiting for another enrolment to end"]);
    const second = `${first}hypervisors: preparing kvm1, kvm2\n\n`;
    expect(await poll(second)).to.deep.equal(["preparing kvm1, kvm2"]);
    time += 59_000;
    expect(await poll(second)).to.deep.equal([]);
    time += 1000;
    expect(await poll(second)).to.deep.equal(["preparing kvm1, kvm2"]);
  });

  it("strips control characters and scheduler details, and truncates long lines", async () => {
    expect(await poll("\u001B[31mred\u001B[0m\tand\u0007\rmore\n")).to.deep.equal(["red and more"]);
    const reason = "one-0 isn't on a node: 0/1 nodes are available: 1 Insufficient cpu";
    const attempt =
      "no new claims to deallocate, preemption: 0/1 nodes are available: 1 No victims.";
    expect(await poll(`${reason}. ${attempt}\n`)).to.deep.equal([reason]);
    const [long = ""] = await poll("x".repeat(5000));
    expect(long).to.equal(`${"x".repeat(199)}…`);
  });

  it("reports nothing after the Job has finished", async () => {
    poller.onEvent(buildStepDoneEvent(enrollment));
    expect(await poll("hypervisors: done\n")).to.deep.equal([]);
  });

  it("keeps polling after the cluster rejects a log request", async () => {
    cluster.rejects = (request) =>
      request.endsWith("/log") ? { code: 403, message: "pods/log is forbidden" } : undefined;
    expect(await poll("hypervisors: preparing kvm1\n")).to.deep.equal([]);
    cluster.rejects = () => undefined;
    expect(await poll("hypervisors: preparing kvm1\n")).to.deep.equal(["preparing kvm1"]);
  });

  it("passes log lines to Pulumi with --details, and removes the temporary file", async () => {
    cluster.logs.set("new", "hypervisors: preparing kvm1\n");
    const { pulumi } = operation;
    pulumi.backends["https://cloud"] = { dev: {} };
    pulumi.events.up = [buildStepStartEvent(enrollment)];
    let [file, lines] = ["", ""];
    pulumi.onUpdate = async ({ env }) => {
      file = env[progressVariable] ?? "";
      while ((lines = readFileSync(file, "utf8")) === "") await setTimeout(10);
    };
    expect((await operation.run("up --yes --details")).code).to.equal(0);
    expect(lines).to.contain("preparing kvm1\n");
    expect(existsSync(file)).to.equal(false);
  });
});

describe("abortIfStuck", () => {
  const cluster = useFakeApiServer();
  const job = { urn: "", parent: "", name: "one-trial-1", namespace: "one" };
  const isAborted = async (message: string, component = "trial"): Promise<boolean> => {
    cluster.bodies.length = 0;
    const labels = { "app.kubernetes.io/component": component };
    const status = { containerStatuses: [{ name: "trial", state: { waiting: { message } } }] };
    cluster.createsOnApply = true;
    await abortIfStuck(await cluster.api(), job, { metadata: { labels }, status });
    return cluster.bodies.some((body) => body.includes('"activeDeadlineSeconds":1'));
  };

  it("aborts the preflight Job only if its pod fails permanently", async () => {
    expect(await isAborted('failed to pull image "a": not found')).to.equal(true);
    expect(await isAborted('failed to pull image "a": i/o timeout')).to.equal(false);
    expect(await isAborted("")).to.equal(false);
    expect(await isAborted("not found", "start")).to.equal(false);
  });
});
