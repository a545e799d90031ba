import { join } from "node:path";
import { expect } from "chai";
import { replicaPodNames as pods, waitForLeaderPod } from "../../support/cluster/replicaSettings";
import {
  getTestImageConfig,
  EngineProject,
  buildEngineEnv,
} from "../../support/engine/engineProject";
import { getTestbedSkipReason } from "../../support/hosts/testbed";
import { getTestImage } from "../../support/image/testImage";
import { watchUntil, kubectl, readJsonPath } from "../../support/kubernetes/kubectl";
import { requireInitialized } from "../../support/mocha/requireInitialized";
import { skipAfterFailure, skipBecause } from "../../support/mocha/skip";
import { findNodeOf, WorkerNodes } from "../../support/nodeFaults/workerNodes";
import { readManualCommands } from "../../support/util/manualCommands";
import { type CommandResult, runForOutput, runCommand } from "../../support/util/runCommand";

const zoneLabel = "topology.kubernetes.io/zone";

/** A front-end with three replicas on worker nodes, deployed by Pulumi's engine. */
class Deployment {
  private constructor(
    readonly namespace: string,
    readonly nodes: WorkerNodes,
    readonly project: EngineProject,
  ) {}

  static async prepare(namespace: string, storageClass: string): Promise<Deployment> {
    const project = await EngineProject.withFrontEnd("one", await getTestImageConfig());
    const nodes = await WorkerNodes.add("nodes", 3);
    const deployment = new Deployment(namespace, nodes, project);
    const [[label, group] = ["", ""]] = Object.entries(nodes.scheduling.nodeSelector);
    const off = ["hem", "fireedge", "guacd", "oneflow", "onegate"];
    await project.configure({
      namespace,
      replicas: "3",
      "storage.storageClass": storageClass,
      "storage.datastores.accessMode": "ReadWriteMany",
      "storage.datastores.storageClass": "network",
      "backup.repository.volume.storageClass": storageClass,
      "backup.schedule": "0 0 1 1 *",
      [`scheduling.nodeSelector["${label}"]`]: group,
      "scheduling.tolerations[0].key": "testbed/worker",
      "scheduling.tolerations[0].operator": "Exists",
      ...Object.fromEntries(off.map((service) => [`services.${service}.enabled`, "false"])),
    });
    return deployment;
  }

  async remove(): Promise<void> {
    await this.project.remove(this.namespace);
    await this.nodes.remove();
  }

  private get options() {
    const { directory } = this.project;
    return { cwd: directory, env: { ...process.env, ...buildEngineEnv(directory) }, seconds: 900 };
  }

  /** Runs plain `pulumi`, and returns its exit code with all that it printed. */
  async pulumi(...args: string[]): Promise<Outcome> {
    return toOutcome(await runCommand("pulumi", [...args, "--stack", "test"], this.options));
  }

  /** Runs a command of the wrapper. */
  async cli(...args: string[]): Promise<Outcome> {
    const main = join("bin", "cli", "main.js");
    return toOutcome(await runCommand("node", [main, ...args], this.options));
  }

  async up(...options: string[]): Promise<string> {
    const { code, text } = await this.pulumi("up", "--yes", "--skip-preview", ...options);
    expect(code, text).to.equal(0);
    return text;
  }

  /** Runs commands of the manual for a node and its replica. */
  async follow(commands: string, node: string, pod: string): Promise<void> {
    const script = commands
      .replaceAll("NODE", node)
      .replaceAll("one-1", pod)
      .replaceAll("-n one ", `-n ${this.namespace} `);
    const npx = 'npx() { shift; node bin/cli/main.js "$@"; }';
    await runForOutput("bash", ["-ec", `${npx}\n${script}`], this.options);
  }

  /** Reads a field of each replica's pod. */
  async readPods(field: string, names = pods): Promise<string[]> {
    const values = names.map((pod) => readJsonPath(`{${field}}`, "pod", "-n", this.namespace, pod));
    return Promise.all(values);
  }

  waitForPod(pod: string, field: string, test: (value: string) => boolean): Promise<void> {
    const selector = `--field-selector=metadata.name=${pod}`;
    return watchUntil(
      `${field} of ${pod} changes`,
      test,
      300,
      `{${field}}`,
      "pods",
      "-n",
      this.namespace,
      selector,
    );
  }

  waitForRollout(): Promise<void> {
    const isComplete = (line: string): boolean => line === "3 3";
    const fields = "{.status.readyReplicas} {.status.updatedReplicas}";
    return watchUntil(
      "the rollout is complete",
      isComplete,
      600,
      fields,
      "statefulset",
      "-n",
      this.namespace,
      "one",
    );
  }

  async backUp(): Promise<void> {
    const { code, text } = await this.cli("backup");
    expect(code, text).to.equal(0);
  }

  /** Creates a user through the leader, which needs quorum. */
  async write(user: string): Promise<string> {
    const { code, text } = await this.cli("one", "oneuser", "create", user, "a-password");
    expect(code, text).to.equal(0);
    return text;
  }

  async expectUserInReplica(pod: string, user: string): Promise<void> {
    const query = [
      "sqlite3",
      "-cmd",
      ".timeout 5000",
      "/var/lib/one/one.db",
      "SELECT name FROM user_pool",
    ];
    const users = await kubectl(["exec", "-n", this.namespace, pod, "-c", "oned", "--", ...query]);
    expect(users.split("\n")).to.include(user);
  }
}

interface Outcome {
  readonly code: number | undefined;
  readonly text: string;
}

function toOutcome({ code, stdout, stderr }: CommandResult): Outcome {
  return { code, text: stdout + stderr };
}

function expectFailure({ code, text }: Outcome, ...parts: string[]): void {
  expect(code, text).not.to.equal(0);
  for (const part of parts) expect(text).to.contain(part);
}

/** Deploys a front-end for the tests of a suite. They build on each other, so the first failure ends the suite. */
function deployForSuite(
  namespace: string,
  storageClass: string,
  hasZones: boolean,
): () => Deployment {
  let deployment: Deployment | undefined;
  before(async function () {
    const gap = getTestbedSkipReason();
    if (gap !== undefined) skipBecause(this, gap);
    if ((await getTestImage()).isStub) skipBecause(this, "the stub oned doesn't replicate");
    deployment = await Deployment.prepare(namespace, storageClass);
    for (const [index, node] of hasZones ? deployment.nodes.names.entries() : []) {
      await kubectl(["label", "node", node, `${zoneLabel}=zone-${index}`]);
    }
    await deployment.up();
  });
  after(() => deployment?.remove());
  return () => requireInitialized(deployment);
}

describe("Three replicas with local volumes on three nodes", function () {
  this.timeout(1_200_000);
  skipAfterFailure(this);
  const get = deployForSuite("nodes-local", "standard", false);
  const uid = ".metadata.uid";

  let node: string;
  let healthy: string[];

  before(async () => {
    const deployment = get();
    node = await findNodeOf(deployment.namespace, "one-0");
    // `up` has bound the backup volume on any of the nodes. Recreate it on the node that fails.
    const others = deployment.nodes.names.filter((name) => name !== node);
    await kubectl(["cordon", ...others]);
    await kubectl(["delete", "pvc", "-n", deployment.namespace, "one-backup"]);
    await deployment.up("--refresh");
    await deployment.backUp();
    await kubectl(["uncordon", ...others]);
  });

  it("stop a rollout when a node fails in the middle", async () => {
    const deployment = get();
    const [, second, third] = await deployment.readPods(uid);
    await deployment.project.configure({ timeZone: "Europe/Rome" });
    const update = deployment.pulumi("up", "--yes", "--skip-preview");
    await deployment.waitForPod("one-2", uid, (value) => value !== third);
    await deployment.nodes.powerOff(node);
    expectFailure(await update, `node ${node} is NotReady`);
    healthy = await deployment.readPods(uid, ["one-1", "one-2"]);
    expect(healthy[0]).to.equal(second);
  });

  it("reject a restart while the node is down, with plain pulumi and with the wrapper", async () => {
    const deployment = get();
    const { configText } = deployment.project;
    await deployment.project.configure({ timeZone: "Europe/Berlin" });
    const reason = `node ${node} is NotReady`;
    expectFailure(await deployment.cli("up", "--yes"), reason);
    expectFailure(await deployment.pulumi("up", "--yes", "--skip-preview"), reason);
    expect(await deployment.readPods(uid, ["one-1", "one-2"])).to.deep.equal(healthy);
    deployment.project.configText = configText;
  });

  it("serve each command through the leader, and name the node", async () => {
    const deployment = get();
    const reason = `node ${node} is NotReady`;
    expect(await deployment.write("node-down")).to.contain(reason);
    const status = await deployment.cli("status");
    expect(status.text)
      .to.contain(reason)
      .and.match(/^Hypervisors +none$/m);
    expectFailure(await deployment.cli("doctor"), reason);
    expectFailure(
      await deployment.cli("backup"),
      `PVC one-backup is bound to node ${node}, which is NotReady`,
    );
  });

  it("fail a scheduled backup with the reason", async () => {
    const deployment = get();
    const { namespace } = deployment;
    for (const cronJob of ["one-backup", "one-backup-watchdog"]) {
      await kubectl([
        "create",
        "job",
        "-n",
        namespace,
        `--from=cronjob/${cronJob}`,
        `${cronJob}-now`,
      ]);
    }
    await kubectl(
      ["wait", "-n", namespace, "job/one-backup-now", "--for=condition=Failed", "--timeout=150s"],
      { seconds: 160 },
    );
    expect((await deployment.cli("status")).text).to.contain("the pod can't be scheduled");
  });

  it("get a new node as the manual says, and finish the rollout", async () => {
    const deployment = get();
    await deployment.nodes.addNode();
    const steps = [
      readManualCommands("configuration/node-failures.md", "Replace a failed node"),
      readManualCommands("configuration/node-failures.md", "Replace a failed node, 2"),
      readManualCommands("configuration/node-failures.md", "Replace a failed node, 3"),
      readManualCommands("configuration/node-failures.md", "Replace a failed node, 4"),
    ];
    for (const step of steps) await deployment.follow(step, node, "one-0");
    await deployment.expectUserInReplica("one-0", "node-down");
    await deployment.backUp();
    expect((await deployment.cli("status")).text).not.to.match(/^Availability/m);
  });

  it("get a change first in the replica that it repairs", async () => {
    const deployment = get();
    const { namespace, project } = deployment;
    const node = await findNodeOf(namespace, "one-0");
    await kubectl(["taint", "node", node, "dedicated=db:NoSchedule"]);
    await kubectl(["delete", "pod", "-n", namespace, "one-0"]);
    await deployment.waitForPod(
      "one-0",
      ".status.conditions[0].reason",
      (reason) => reason === "Unschedulable",
    );
    await waitForLeaderPod(deployment, "one-0");
    await project.configure({ timeZone: "Europe/Paris" });
    expectFailure(await deployment.pulumi("preview"), "Replica one-0 is unavailable");

    await project.configure({
      "scheduling.tolerations[1].key": "dedicated",
      "scheduling.tolerations[1].operator": "Exists",
    });
    expect(await deployment.up()).to.contain("restarts the unavailable replicas first");
    const [repaired = "", , next = ""] = await deployment.readPods(".metadata.creationTimestamp");
    const [ready = ""] = await deployment.readPods(
      ".status.containerStatuses[0].state.running.startedAt",
    );
    expect([repaired < next, ready < next]).to.deep.equal([true, true]);
    expect(
      await readJsonPath("{.spec.updateStrategy.type}", "statefulset", "-n", namespace, "one"),
    ).to.equal("RollingUpdate");
    await kubectl(["taint", "node", node, "dedicated-"]);
  });
});

describe("Three replicas with network volumes in three zones", function () {
  this.timeout(1_200_000);
  skipAfterFailure(this);
  const get = deployForSuite("nodes-network", "network", true);

  async function drain(deployment: Deployment, pod: string): Promise<string> {
    const node = await findNodeOf(deployment.namespace, pod);
    await deployment.nodes.drain(node);
    await deployment.waitForPod(
      pod,
      ".status.conditions[0].reason",
      (reason) => reason === "Unschedulable",
    );
    return node;
  }

  it("stay on different nodes while each node is drained in turn, without drift", async () => {
    const deployment = get();
    for (const pod of pods) {
      await deployment.nodes.uncordon(await drain(deployment, pod));
      await deployment.waitForRollout();
      expect(new Set(await deployment.readPods(".spec.nodeName")).size).to.equal(3);
    }
    expect((await deployment.cli("status")).text).to.match(/^Drift +none/m);
  });

  it("reject a restart right after a node has failed, and get a new node in its zone as the manual says", async () => {
    const deployment = get();
    const { namespace, nodes } = deployment;
    const [node = "", other = ""] = await deployment.readPods(".spec.nodeName", ["one-1", "one-2"]);
    const readZone = (name: string): Promise<string> =>
      readJsonPath(`{.metadata.labels.${zoneLabel.replaceAll(".", "\\.")}}`, "node", name);
    const zone = await readZone(node);
    await deployment.write("before-failure");
    const { configText } = deployment.project;
    await deployment.project.configure({ timeZone: "Europe/Berlin" });
    await nodes.powerOff(node);
    // The leader notices the failure long before Kubernetes does.
    const unreachable = ".metadata.annotations.opennebula-kubernetes/unreachable-replicas";
    await deployment.waitForPod(
      await waitForLeaderPod(deployment, "one-1"),
      unreachable,
      (value) => value === "one-1",
    );
    expectFailure(await deployment.pulumi("preview"), `node ${node}`, "Replace a failed node");
    deployment.project.configText = configText;
    const spare = await nodes.addNode();
    await kubectl(["label", "node", spare, `${zoneLabel}=${await readZone(other)}`]);
    await nodes.waitForReady(node, false);
    await deployment.follow(
      readManualCommands("configuration/node-failures.md", "Replace a failed node"),
      node,
      "one-1",
    );
    await deployment.waitForPod(
      "one-1",
      ".status.conditions[0].reason",
      (reason) => reason === "Unschedulable",
    );

    await kubectl(["label", "--overwrite", "node", spare, `${zoneLabel}=${zone}`]);
    await deployment.follow(
      readManualCommands("configuration/node-failures.md", "Replace a failed node, 4"),
      node,
      "one-1",
    );
    expect(await findNodeOf(namespace, "one-1")).to.equal(spare);
    await deployment.expectUserInReplica("one-1", "before-failure");
  });

  it("keep working on two nodes, with a warning", async () => {
    const deployment = get();
    const { namespace } = deployment;
    await drain(deployment, "one-2");
    const { text } = await deployment.cli("status");
    const [, release = ""] = /run (kubectl .* label pods .*)\.$/m.exec(text) ?? [];
    expect(release, text).to.contain(namespace);
    await runForOutput("bash", ["-c", release]);
    await deployment.waitForRollout();
    const warning = /The failure of node \S+ would stop the API/;
    expect((await deployment.pulumi("preview")).text).to.match(warning);
    expect((await deployment.cli("doctor")).text).to.match(warning);
  });
});
