import { expect } from "chai";
import { runLogs } from "../../../../../cli/commands/logs/command";
import { TextSink } from "../../../../../cli/lib/kubernetes/streams";
import { leaderLabel } from "../../../../../components/kubernetes";
import type { CliHarness } from "../../../../support/cli/cliHarness";
import { buildFrontEndStatefulSet, createDesiredState } from "../../../../support/cli/desiredState";
import {
  buildNodeOfPod,
  buildRunningPod,
  type FakeLogServer,
  startLogServer,
} from "../../../../support/kubernetes/fakeLogServer";

describe("`logs`", () => {
  let cli: CliHarness;
  let cluster: FakeLogServer;
  const statefulSet = buildFrontEndStatefulSet();
  const restarted = { restartCount: 1, lastState: { terminated: { exitCode: 1 } } };

  beforeEach(async () => {
    ({ cli, cluster } = await startLogServer());
  });
  afterEach(() => {
    cluster.stop();
  });

  async function run(
    line: string,
    stack: Parameters<CliHarness["runWithState"]>[1] = createDesiredState(statefulSet),
  ) {
    const output = new TextSink();
    const { code, text } = await cli.runWithState(
      (args, context) => runLogs(args, context, output),
      stack,
      line,
    );
    return { code, text: output.text + text, log: cli.logged.splice(0).join("\n") };
  }

  const buildReplica = (ordinal: number, isLeader: boolean) =>
    buildRunningPod(`one-${ordinal}`, ["oned", "sshd"], {
      labels: isLeader ? { ...leaderLabel } : {},
      container: ordinal === 0 ? restarted : {},
    });

  function addReplicas(failedNode?: number): void {
    cluster.objects.push({ ...statefulSet, spec: { replicas: 3 } });
    for (const ordinal of [0, 1, 2]) {
      cluster.objects.push(
        buildReplica(ordinal, ordinal === 1),
        buildNodeOfPod(`one-${ordinal}`, ordinal !== failedNode),
      );
    }
  }

  function addJob(job: string, container: string, hour: number, phase = "Succeeded"): void {
    const labels = { "job-name": job, "app.kubernetes.io/component": "backup" };
    const options = {
      labels,
      spec: { restartPolicy: "Never" },
      status: { phase },
      created: `2026-12-23T1${hour}:00:00Z`,
    };
    cluster.objects.push(buildRunningPod(`${job}-abcde`, [container], options));
  }

  for (const [line, text] of [
    ["", "log of one-1/oned\n"],
    ["sshd --replica 2", "log of one-2/sshd\n"],
    ["--replica 0 -p", "previous log of one-0/oned\n"],
    ["one-2 -c sshd", "log of one-2/sshd\n"],
    ["-c sshd", "log of one-1/sshd\n"],
    ["--replica all", [0, 1, 2].map((n) => `[one-${n}] log of one-${n}/oned\n`).join("")],
    ["backup", "log of one-backup-2-abcde/backup\n"],
    ["one-backup-1", "log of one-backup-1-abcde/backup\n"],
    ["backup-verify", "log of one-backup-verify-3-abcde/backup-verify\n"],
  ] as const) {
    it(`selects the right containers for "${line}"`, async () => {
      addReplicas();
      addJob("one-backup-1", "backup", 1);
      addJob("one-backup-2", "backup", 2);
      addJob("one-backup-verify-3", "backup-verify", 3);
      expect(await run(line)).to.include({ code: 0, text });
    });
  }

  for (const [line, code, message] of [
    ["onde", 2, "Sources: oned, sshd."],
    ["--replica 3", 2, "0, 1, 2"],
    ["--since yesterday", 2, "10m"],
    ["--since 2999-01-01", 2, "future"],
    ["--tail many", 2, "integer"],
    ["-f -p", 2, "--previous"],
    ["-n one -s dev", 2, "not both"],
    ["-n other", 2, "No front-end was found in namespace other"],
    ["-p", 1, "hasn't restarted"],
  ] as const) {
    it(`exits with ${code} for "${line}"`, async () => {
      addReplicas();
      const result = await run(line);
      expect(result.code).to.equal(code);
      expect(result.text + result.log).to.contain(message);
    });
  }

  it("prints the latest crash for --previous while the container awaits its restart", async () => {
    const container = { ...restarted, state: restarted.lastState };
    cluster.objects.push(statefulSet, buildRunningPod("one-0", ["oned"], { container }));
    expect(await run("-p")).to.include({ code: 0, text: "log of one-0/oned\n" });
  });

  it("passes --since and --tail to Kubernetes", async () => {
    addReplicas();
    await run("--since 1h30m --tail 5");
    expect(cluster.requests.at(-1)).to.contain("sinceSeconds=5400").and.to.contain("tailLines=5");
    await run("--since 2020-01-02T03:04+01:00");
    expect(decodeURIComponent(cluster.requests.at(-1) ?? "")).to.contain(
      "sinceTime=2020-01-02T02:04:00",
    );
  });

  it("suggests --namespace if the program is broken, and then works without the program", async () => {
    addReplicas();
    expect((await run("", new Error("Syntax error"))).text).to.match(/Syntax error\n.*--namespace/);
    expect((await run("-n one", new Error("Syntax error"))).text).to.equal("log of one-1/oned\n");
  });

  it("reports a replica on a failed node without contacting the node, and prints the others", async () => {
    addReplicas(0);
    const { code, text, log } = await run("--replica all");
    expect(code).to.equal(1);
    expect(log).to.contain("node node-of-one-0 is NotReady");
    expect(text).to.contain("one-1/oned").and.to.contain("one-2/oned").and.not.to.contain("one-0");
  });

  it("points to the init container that keeps a service from starting", async () => {
    const containerStatuses = [{ name: "oned", state: { waiting: { reason: "PodInitializing" } } }];
    const initContainerStatuses = [{ name: "prepare", ...restarted }];
    const status = { conditions: [], containerStatuses, initContainerStatuses };
    cluster.objects.push(buildRunningPod("one-0", ["oned"], { status }));
    expect((await run("")).log).to.contain("logs one-0 --container prepare");
  });

  it("follows a Job until it ends, and resumes a lost stream without repeating a line", async () => {
    addJob("one-backup-1", "backup", 1, "Running");
    const lines = ["first", "second"].map(
      (text, index) => `2026-12-23T10:00:00.00000000${index}Z ${text}\n`,
    );
    cluster.onLog = (_, query, response) => {
      cluster.objects.length = 0;
      addJob("one-backup-1", "backup", 1);
      response.end(query.has("sinceTime") ? lines.join("") : lines[0]);
    };
    expect(await run("backup -f")).to.include({ code: 0, text: "first\nsecond\n" });
  });

  it("follows the new leader although the former leader's stream hangs", async () => {
    cluster.objects.push(buildReplica(0, true), buildReplica(1, false));
    cluster.onLog = (source, _, response) => {
      const line = `2026-12-23T10:00:0${source.charAt(4)}Z ${source}\n`;
      cluster.objects.splice(0, 2, buildReplica(0, false), buildReplica(1, true));
      if (source === "one-0/oned") response.write(line);
      else response.end(line);
      // A revoked permission is the only way to end the command without a signal.
      const denied = { code: 403, message: "forbidden" };
      if (source === "one-1/oned") {
        cluster.rejects = (request) => (request.endsWith("/log") ? denied : undefined);
      }
    };
    expect(await run("-f")).to.include({ code: 1, text: "one-0/oned\none-1/oned\nforbidden\n" });
  }).timeout(30_000);
});
