import { expect } from "chai";
import { backUp, type BackupMade } from "../../../../../cli/commands/backup/runBackup";
import { jobOf } from "../../../../../cli/lib/frontend/jobs";
import { nameOf } from "../../../../../cli/lib/kubernetes/objectMeta";
import { type JsonObject, objectAt } from "../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../support/apiStub";
import { objectOf, stackOf } from "../../../../support/declaredStack";

const labels = { "app.kubernetes.io/instance": "one" };
const spec = { template: { spec: { containers: [{ name: "backup" }] } } };
const cron = objectOf("CronJob", "one-backup", {
  metadata: { labels, uid: "the-uid" },
  spec: { schedule: "@hourly", jobTemplate: { spec } },
});
const proof = objectOf("CronJob", "one-backup-verify", { metadata: { labels } });
const result = (backup: object): JsonObject => {
  const data = { backup: JSON.stringify(backup) };
  return objectOf("ConfigMap", "one-backup-result", { metadata: { labels }, data });
};
const ended = (type: string, more: object = {}) => ({
  status: { conditions: [{ type, status: "True", ...more }] },
});

describe("a backup at once", () => {
  const stub = clusterForEach();
  let pauses = 0;

  async function made(): Promise<BackupMade[]> {
    pauses = 0;
    const job = (): JsonObject | undefined => stub.objects.find(({ kind }) => kind === "Job");
    const stack = stackOf(cron, proof, result({}));
    return backUp(await stub.api(), stack, () => {
      pauses += 1;
      Object.assign(job() ?? {}, ended("Complete"));
      return Promise.resolve();
    });
  }

  it("is made by a Job as the CronJob would make it, which is waited for", async () => {
    stub.objects.push(cron, proof, result({ snapshot: "0a1b2c3d", time: "2026-01-01T00:00:00Z" }));
    const [one, ...others] = await made();
    expect(others).to.deep.equal([]);
    expect(one).to.deep.include({ name: "one", namespace: "one", reason: undefined });
    expect(one?.backup.snapshot).to.equal("0a1b2c3d");
    expect(pauses).to.equal(1);
    const job = stub.objects.find(({ kind }) => kind === "Job") ?? {};
    expect(nameOf(job)).to.equal(one?.job);
    expect(job["spec"]).to.deep.equal({ ttlSecondsAfterFinished: 86400, ...spec });
  });

  it("goes with its CronJob, which doesn't count it among its own, under a new name each time", () => {
    const job = jobOf(cron);
    expect(nameOf(job)).to.match(/^one-backup-[0-9a-f]{8}$/);
    expect(nameOf(job)).not.to.equal(nameOf(jobOf(cron)));
    const owner = { apiVersion: "batch/v1", kind: "CronJob", name: "one-backup", uid: "the-uid" };
    const { ownerReferences } = objectAt(job, "metadata");
    expect(ownerReferences).to.deep.equal([owner]);
  });

  it("is made if the result says so, also when its Job is gone", async () => {
    const [old, written] = [{ snapshot: "0a1b2c3d" }, { snapshot: "4e5f6a7b" }];
    const told = async (after: object): Promise<string | undefined> => {
      stub.objects.splice(0, stub.objects.length, cron, result(old));
      const cluster = await stub.api();
      const [one] = await backUp(cluster, stackOf(cron, result({})), () => {
        stub.objects.splice(0, stub.objects.length, cron, result(after));
        return Promise.resolve();
      });
      return one?.reason;
    };
    expect(await told(written)).to.equal(undefined);
    expect(await told(old)).to.contain("deleted its Job");
    const failure = { ...old, error: "the repository is full.", failed: "2026-01-01T00:00:00Z" };
    expect(await told(failure)).to.equal("the repository is full.");
  });

  it("goes on while the API server doesn't answer for a moment, and not for ever", async () => {
    stub.objects.push(cron, result({ snapshot: "0a1b2c3d" }));
    let missing = 3;
    stub.refuses = (request) =>
      /^GET .*\/jobs\//.test(request) && missing-- > 0
        ? { code: 503, message: "the server is starting" }
        : undefined;
    expect((await made())[0]?.reason).to.equal(undefined);
    missing = 1000;
    expect(await made().catch(String)).to.contain("the server is starting");
    stub.refuses = (request) =>
      /^GET .*\/jobs\//.test(request) ? { code: 403, message: "you may not" } : undefined;
    expect(await made().catch(String)).to.contain("you may not");
    expect(pauses).to.equal(0);
  });

  it("that fails has the reason that was written, or the Job's", async () => {
    stub.objects.push(cron, result({ error: "the repository is full." }));
    stub.grows = (job) => ({ ...job, ...ended("Failed", { message: "it has failed" }) });
    expect((await made())[0]?.reason).to.equal("the repository is full.");
    stub.objects.splice(0, stub.objects.length, cron);
    expect((await made())[0]?.reason).to.equal("it has failed");
  });

  it("needs a stack that makes backups, and is deployed", async () => {
    const nothing = backUp(await stub.api(), stackOf(proof), () => Promise.resolve());
    expect(await nothing.catch(String)).to.contain("The stack declares no backups; set backup");
    expect(await made().catch(String)).to.contain(
      "There is no CronJob one-backup in namespace one; run npm run up first.",
    );
  });
});
