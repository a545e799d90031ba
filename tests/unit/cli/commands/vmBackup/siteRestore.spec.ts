import { expect } from "chai";
import { parseVmBackupRequest, vmBackupSpec } from "../../../../../cli/commands/vmBackup/options";
import { restoreAllVms } from "../../../../../cli/commands/vmBackup/siteRestore";
import { parseStackArguments } from "../../../../../cli/lib/pulumi/options";
import { getObject, getString, type JsonObject } from "../../../../../cli/lib/util/json";
import { useFakeApiServer } from "../../../../support/kubernetes/fakeApiServer";
import { expectError, expectRejection } from "../../../../support/mocha/errors";
import { requireInitialized } from "../../../../support/mocha/requireInitialized";
import { createTempDir, TempDir } from "../../../../support/util/tempDir";

const namespace = "cloud";
const frontEnd = {
  name: "one",
  namespace,
  pod: { apiVersion: "v1", kind: "Pod", name: "one-0", namespace },
};
const none: string[] = [];
const notes = { differences: none, missing: none, accepted: false, optedOut: false };
const vm = {
  ...notes,
  id: 7,
  name: "db",
  priority: 9,
  host: "dr1",
  bytes: 3e9,
  backupAgeSeconds: 7200,
};
const plannedVm = { ...vm, action: "restore", start: true, datastores: ["ssd"], networks: ["lan"] };
const plan = {
  time: "2026-01-31T12:00:00Z",
  ok: true,
  source: "the primary repository",
  sameCloud: true,
  isolated: null,
  warnings: [],
  bytes: 3e9,
  bytesPerSecond: 1e8,
  estimatedSeconds: 90,
  lostHosts: ["kvm1"],
  tiers: [],
  vms: [plannedVm],
};
const progress = { event: "vm", time: "2026-01-31T12:00:00Z", id: 7, name: "db", phase: "copying" };
const result = {
  event: "result",
  ok: true,
  startedAt: "2026-01-31T12:00:00Z",
  finishedAt: "2026-01-31T12:01:20Z",
  seconds: 80,
  tiers: [],
  vms: [{ ...vm, rtoSeconds: 80, status: "responding" }],
};

const parse = (args: string) => parseStackArguments(vmBackupSpec, args.split(" "));
const encode = (text: string) => Buffer.from(text).toString("base64");

describe("vm-backup restore --all", () => {
  const cluster = useFakeApiServer();
  let printed: string[];
  let plannedRequest: JsonObject | undefined;
  /** The Job's log, and whether the Job fails. */
  let outcome: { lines: readonly unknown[]; fails?: boolean };

  function add(apiVersion: string, kind: string, name: string, fields: JsonObject = {}): void {
    const metadata = { name, namespace, uid: kind, ...getObject(fields, "metadata") };
    cluster.objects.push({ apiVersion, kind, ...fields, metadata });
  }

  const find = (kind: string, name = "one-site-restore") =>
    cluster.objects.find((o) => o["kind"] === kind && getString(o, "metadata", "name") === name);

  beforeEach(() => {
    [printed, plannedRequest, outcome] = [[], undefined, { lines: [progress, result] }];
    const containers = [{ name: "sshd", image: "front-end:1" }];
    add("apps/v1", "StatefulSet", "one", {
      spec: { replicas: 3, template: { spec: { containers } } },
    });
    add("v1", "Pod", "job-pod", { metadata: { ownerReferences: [{ uid: "Job" }] } });
    cluster.onCreate = (object) => ({
      ...object,
      metadata: { ...getObject(object, "metadata"), uid: getString(object, "kind") ?? "" },
    });
  });

  function finishJob(): Promise<void> {
    const conditions = [{ type: outcome.fails ? "Failed" : "Complete", status: "True" }];
    Object.assign(requireInitialized(find("Job")), { status: { conditions } });
    return Promise.resolve();
  }

  async function run(args: string, { answer = false, planned = plan, cwd = "/" } = {}) {
    const api = await cluster.api();
    api.run = (_pod, _container, _args, { stdin, stdout }) => {
      plannedRequest = JSON.parse(String(stdin?.read())) as JsonObject;
      stdout.write(`${JSON.stringify(planned)}\n`);
      return Promise.resolve(0);
    };
    const lines = outcome.lines.map((line) =>
      typeof line === "string" ? line : JSON.stringify(line),
    );
    api.log = () => Promise.resolve(lines.map((line, time) => `${time} ${line}\n`).join(""));
    const log = (text: string) => void printed.push(text);
    const prompter = { isTerminal: true, confirm: () => Promise.resolve(answer), log };
    const line = parse(`restore --all ${args}`);
    const request = requireInitialized(parseVmBackupRequest(line).siteRestore);
    return restoreAllVms(line, request, { api, frontEnd, prompter, cwd, log, pause: finishJob });
  }

  it("shows the plan, and restores only the confirmed VMs and hosts in a Job", async () => {
    const { code } = await run("--site-lost --label db --map-network a=b", { answer: true });
    expect(code).to.equal(0);
    expect(printed.join("\n")).to.match(/db .*3\.0 GB .*dr1 +ssd +lan[^]*kvm1/);
    expect(printed.filter((line) => line.includes("copying"))).to.have.length(1);
    const request = Buffer.from(getString(find("Secret"), "data", "request.json") ?? "", "base64");
    expect(JSON.parse(request.toString())).to.deep.include({
      siteLost: true,
      labels: ["db"],
      networks: { a: "b" },
      confirmedVms: [7],
      confirmedLostHosts: ["kvm1"],
    });
    expect(JSON.stringify(find("Job")))
      .to.contain("front-end:1")
      .and.contain('"one.cloud.svc"');
    expect(cluster.requests.at(-1)).to.match(/^DELETE .*secrets\/one-site-restore/);
  });

  it("creates no Job without --site-lost, without confirmation, or in a dry run", async () => {
    await expectRejection(run("--yes"), "SiteNotDeclaredLost");
    await expectRejection(run("--site-lost"), "Canceled");
    await expectRejection(run("--site-lost --json"), "ConfirmationRequired");
    const { text, code } = await run("--dry-run --json");
    expect([JSON.parse(text), code]).to.deep.equal([{ plan }, 0]);
    const planned = { ...plan, vms: [plannedVm, { ...plannedVm, action: "blocked" }] };
    expect((await run("--dry-run", { planned })).code).to.equal(1);
    expect(find("Job")).to.equal(undefined);
  });

  it("names the VMs without a backup and those that would be incomplete, and passes on which are accepted", async () => {
    const missing = ["disk 1 isn't in the backup"];
    const vms = [
      { ...plannedVm, missing, differences: missing, accepted: false },
      { ...plannedVm, id: 8, name: "new", action: "blocked", reason: "it has no backup" },
    ];
    const { code } = await run("--dry-run --vm db --vm 8 --accept-missing 9", {
      planned: { ...plan, ok: false, vms },
    });
    expect(code).to.equal(1);
    expect(printed.join("\n")).to.match(
      /new.*no backup[^]*Incomplete[^]*disk 1[^]*--accept-missing 8/,
    );
    expect(plannedRequest).to.deep.include({ vms: ["db", "8"], acceptMissing: ["9"] });
  });

  it("follows a running Job without planning again, and exits with 1 if a VM has failed", async () => {
    add("batch/v1", "Job", "one-site-restore");
    add("v1", "Secret", "one-site-restore");
    outcome = { lines: [{ ...result, ok: false }] };
    expect((await run("--site-lost")).code).to.equal(1);
    expect(plannedRequest).to.equal(undefined);
  });

  it("reports the last message of a Job that fails without a result", async () => {
    outcome = { lines: [progress, "failed: the bucket is gone"], fails: true };
    const error = await expectRejection(run("--site-lost --yes"), "SiteRestoreFailed");
    expect(error.message).to.contain("the bucket is gone");
  });

  it("reads the VM copies beside restore.repository, with the restore's credentials", async () => {
    const env = [{ name: "OPENNEBULA_BACKUP_REPOSITORY", value: "s3:https://s3.test/copies/a" }];
    const volumes = [{ name: "repository-secrets", secret: { secretName: "keys" } }];
    add("v1", "Pod", "one-0", { spec: { initContainers: [{ name: "restore", env }], volumes } });
    add("v1", "Secret", "keys", { data: { password: encode("secret") } });
    await run("--from-restore --dry-run");
    const location = "s3:https://s3.test/copies/a/machines";
    expect(getObject(plannedRequest, "source")).to.include({ location, password: "secret" });
    await run("--from-restore --prefix vms --dry-run");
    expect(getString(plannedRequest, "source", "location")).to.match(/copies\/vms\/machines$/);
  });

  it("reads a repository from a file, whose content stays out of error messages", async () => {
    const directory = new TempDir(createTempDir());
    const good = directory.write("good.yaml", "password: secret\ns3: { bucket: b, prefix: p }");
    await run(`--from-file ${good} --dry-run`);
    const copy = { s3: { bucket: "b", prefix: "p/machines" } };
    expect(getObject(plannedRequest, "source")).to.deep.equal({ copy, password: "secret" });
    const bad = directory.write("bad.yaml", "password: [secret");
    const error = await expectRejection(run(`--from-file ${bad}`), "InvalidOption");
    expect(error.message).not.to.contain("secret");
  });

  it("rejects invalid options", () => {
    const cases = [
      ["web --label db", "MissingOption"],
      ["--all web", "ConflictingOptions"],
      ["--all --site-lost --isolated a", "ConflictingOptions"],
      ["--all --cleanup", "MissingOption"],
      ["--all --map-network a", "InvalidOption"],
      ["--all --parallel 0", "InvalidOption"],
      ["--all --isolated A/B", "InvalidOption"],
    ] as const;
    for (const [args, code] of cases) {
      expectError(() => parseVmBackupRequest(parse(`restore ${args}`)), code);
    }
  });
});
