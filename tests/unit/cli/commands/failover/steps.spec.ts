import { expect } from "chai";
import { type FailoverOptions, runFailover } from "../../../../../cli/commands/failover/steps";
import { getName } from "../../../../../cli/lib/kubernetes/objects";
import { type JsonObject } from "../../../../../cli/lib/util/json";
import { useFakeApiServer } from "../../../../support/kubernetes/fakeApiServer";
import { expectRejection } from "../../../../support/mocha/errors";

const namespace = "cloud";
const frontEnd = {
  name: "one",
  namespace,
  pod: { apiVersion: "v1", kind: "Pod", name: "one-0", namespace },
};
const vm = { id: 7, name: "db", priority: 0, state: "active", running: true, action: "move" };
const copies = ["one-backup", "one-vm-backup-copy", "one-backup-copy"];

describe("failover", () => {
  const cluster = useFakeApiServer();
  /** The steps in the pod and the Jobs, in the order in which they ended. */
  let events: string[];
  /** The results of each step. The last one repeats. */
  let results: Record<string, object[]>;
  let lastInput = "";
  let failingJob: string | undefined;

  function add(
    apiVersion: string,
    kind: string,
    metadata: JsonObject,
    fields: JsonObject = {},
  ): void {
    cluster.objects.push({ apiVersion, kind, metadata: { namespace, ...metadata }, ...fields });
  }

  beforeEach(() => {
    [events, failingJob] = [[], undefined];
    results = {
      plan: [{ vms: [vm], leftBehind: [] }],
      prepare: [{ needsCopy: false }],
      stop: [{ pending: [7] }],
      seal: [{ pending: [] }],
      verify: [{ failures: [] }],
    };
    const containers = [{ env: [{ name: "OPENNEBULA_TASK", value: "run" }] }];
    const spec = { jobTemplate: { spec: { template: { spec: { containers } } } } };
    for (const name of ["one-vm-backup", ...copies]) {
      add("batch/v1", "CronJob", { name, uid: name }, { spec });
    }
    for (const name of ["vm-backup-copy", "backup-copy"]) {
      const labels = { "app.kubernetes.io/instance": "one", "app.kubernetes.io/component": name };
      add(
        "v1",
        "Secret",
        { name, labels },
        { data: { "settings.json": Buffer.from("{}").toString("base64") } },
      );
    }
  });

  function finishJobs(): Promise<void> {
    for (const job of cluster.objects.filter(({ kind, status }) => kind === "Job" && !status)) {
      const name = getName(job)?.replace(/-[0-9a-f]{8}$/, "") ?? "";
      const conditions = [{ type: name === failingJob ? "Failed" : "Complete", status: "True" }];
      Object.assign(job, { status: { conditions } });
      events.push(name);
    }
    return Promise.resolve();
  }

  async function run(options: FailoverOptions) {
    const api = await cluster.api();
    api.run = (_pod, _container, [, , step = ""], { stdin, stdout }) => {
      lastInput = String(stdin?.read());
      const queue = results[step] ?? [];
      stdout.write(`${JSON.stringify(queue.length > 1 ? queue.shift() : queue[0])}\n`);
      events.push(step);
      return Promise.resolve(0);
    };
    const log = () => undefined;
    const prompter = { isTerminal: true, confirm: () => Promise.resolve(false), log };
    const findFrontEnd = () => Promise.resolve(frontEnd);
    return runFailover(options, { api, site: "a", findFrontEnd, prompter, log, pause: finishJobs });
  }

  it("waits for a running Job, and counts neither that nor a finished Job as its own", async () => {
    const ownerReferences = [{ name: "one-vm-backup" }];
    const status = { conditions: [{ type: "Complete", status: "True" }] };
    add("batch/v1", "Job", { name: "finished", ownerReferences }, { status });
    add("batch/v1", "Job", { name: "nightly", ownerReferences });
    expect((await run({ yes: true })).code).to.equal(0);
    expect(events).to.deep.equal([
      "plan",
      "prepare",
      "stop",
      "nightly",
      "one-vm-backup",
      "seal",
      ...copies,
      "verify",
    ]);
  });

  const listTasks = () =>
    JSON.stringify(cluster.objects.filter(({ kind }) => kind === "Job")).match(/"run[^"]*"/g);

  it("runs every Job before the first VM stops, and stops none if a Job fails", async () => {
    results["prepare"] = [{ needsCopy: true }];
    failingJob = "one-backup-copy";
    await expectRejection(run({ yes: true }), "FailoverFailed");
    expect(events).to.deep.equal(["plan", "prepare", "one-vm-backup", ...copies]);
    expect(listTasks()).to.deep.equal(['"run --failover"', '"run"', '"run"', '"run"']);
  });

  it("reports the attempt, and an excluded VM that couldn't be started", async () => {
    results["stop"] = [{ warnings: ["web (8): its host is down"] }];
    results["seal"] = [{ attempt: "first" }];
    expect((await run({ yes: true })).text).to.contain("web (8): its host is down");
    expect(JSON.parse((await run({ yes: true, json: true })).text)).to.include({
      ok: true,
      attempt: "first",
    });
  });

  it("changes nothing in a dry run, with a blocked VM or data that would stay behind, or without confirmation", async () => {
    expect((await run({ "dry-run": true })).code).to.equal(0);
    await expectRejection(run({}), "Canceled");
    await expectRejection(run({ json: true }), "ConfirmationRequired");
    results["plan"] = [{ vms: [{ ...vm, action: "blocked" }], leftBehind: [] }];
    expect((await run({ yes: true })).code).to.equal(1);
    results["plan"] = [{ vms: [vm], leftBehind: [{ name: "image:1", blocking: true }] }];
    expect((await run({ yes: true })).code).to.equal(1);
    expect(new Set(events)).to.deep.equal(new Set(["plan"]));
  });

  it("lets all data stay behind, unless --accept names some", async () => {
    await run({ "dry-run": true });
    expect(JSON.parse(lastInput)).to.deep.include({ accept: ["image:all", "snapshots:all"] });
    await run({ "dry-run": true, accept: ["image:1"] });
    expect(JSON.parse(lastInput)).to.deep.include({ accept: ["image:1"] });
  });

  it("stops and backs up again when a VM has started meanwhile, but not for ever", async () => {
    results["seal"] = [{ pending: [8] }, { pending: [] }];
    expect((await run({ yes: true })).code).to.equal(0);
    expect(events.filter((event) => event === "one-vm-backup")).to.have.length(2);
    [events, results["seal"]] = [[], [{ pending: [8] }]];
    const { code, text } = await run({ yes: true });
    expect([code, events.includes("verify")]).to.deep.equal([1, false]);
    expect(text).to.contain("VM 8 has no backup");
  });

  it("doesn't replicate the front-end's backup after the VMs' replication has failed", async () => {
    failingJob = "one-vm-backup-copy";
    await expectRejection(run({ yes: true }), "FailoverFailed");
    expect(events.at(-1)).to.equal(failingJob);
  });

  it("fails if a guest doesn't shut down, or if a copy is incomplete", async () => {
    for (const step of ["verify", "stop", "prepare"]) {
      results[step] = [{ failures: [step] }];
      const { code, text } = await run({ yes: true, json: true });
      expect(JSON.parse(text)).to.deep.include({ ok: false, failures: [step] });
      expect([code, events.at(-1)]).to.deep.equal([1, step]);
    }
  });
});
