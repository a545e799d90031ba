import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { TextSink } from "../../../cli/lib/kubernetes/streams";
import { encodeEveryWay, findLeaks, readBundle } from "../../support/cli/supportBundleArchive";
import { buildCliArgs, printToLog, selectStatelessStack } from "../../support/cluster/frontEndCli";
import { partitionPod } from "../../support/cluster/leaderFailover";
import {
  coreServices,
  replicaPodNames,
  replicaTestArgs,
  waitForLeaderPod,
} from "../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { getConfiguredRepository } from "../../support/image/packageRepository";
import {
  applyManifests,
  forceDeletePod,
  kubectl,
  readJsonPath,
  runJob,
} from "../../support/kubernetes/kubectl";
import type { Pod } from "../../support/kubernetes/podStatus";
import { Cleanup } from "../../support/mocha/cleanup";
import { skipBecause } from "../../support/mocha/skip";
import { eventually } from "../../support/util/eventually";
import { runForOutput } from "../../support/util/runCommand";
import { createTempDir } from "../../support/util/tempDir";
import { getSimulatedCloud } from "./histories/frontEnd";

/** Runs `support-bundle`, and returns the archive's files. The front-end's stack is used unless `options` is given. */
async function collect(
  frontEnd: TestFrontEnd,
  name: string,
  options?: string[],
  env: NodeJS.ProcessEnv = {},
) {
  const stack = selectStatelessStack(frontEnd);
  const file = join(createTempDir(), `${name}.tar.gz`);
  const args = buildCliArgs(
    "support-bundle",
    ...(options ?? stack.options),
    "-o",
    file,
    "--timeout",
    "120",
  );
  await runForOutput(process.execPath, args, { env: { ...stack.env, ...env }, seconds: 400 });
  const files = await readBundle(file);
  const keys = [frontEnd.sshKey, frontEnd.hostKey].flatMap(({ privateKey }) =>
    privateKey.split("\n").slice(2, -3),
  );
  expect(findLeaks(files, [frontEnd.password, ...keys])).to.deep.equal([]);
  return files;
}

function readLog({ namespace }: TestFrontEnd, ...args: string[]): Promise<string> {
  return runForOutput(process.execPath, buildCliArgs("logs", "-n", namespace, ...args));
}

/** Creates a ServiceAccount that may only read pods and their logs, and returns the path of its kubeconfig. */
async function createPodReader({ namespace }: TestFrontEnd): Promise<string> {
  const create = (...args: string[]) => kubectl(["create", "-n", namespace, ...args]);
  await create("serviceaccount", "reader");
  await create("role", "reader", "--verb=get,list", "--resource=pods,pods/log");
  await create("rolebinding", "reader", "--role=reader", `--serviceaccount=${namespace}:reader`);
  const token = (await create("token", "reader")).trim();
  const config = JSON.parse(
    await kubectl(["config", "view", "--minify", "--flatten", "-o", "json"]),
  ) as { users: { name: string }[] };
  const file = join(createTempDir(), "kubeconfig");
  writeFileSync(
    file,
    JSON.stringify({
      ...config,
      users: config.users.map(({ name }) => ({ name, user: { token } })),
    }),
  );
  return file;
}

describe("`support-bundle` and `logs` with real OpenNebula", function () {
  this.timeout(1_800_000);

  before(function () {
    if (getConfiguredRepository() === undefined) {
      skipBecause(this, "OPENNEBULA_TEST_REPOSITORY isn't set");
    }
  });

  describe("with one replica", () => {
    const cleanup = new Cleanup();
    let frontEnd: TestFrontEnd;

    before(async () => {
      // `logs` shows the newest run, which must be the test's.
      const backup = { password: "password-of-the-backups", schedule: "0 0 1 1 *" };
      frontEnd = await TestFrontEnd.deploy({ services: coreServices, backup }, undefined, true);
      cleanup.add(() => frontEnd.remove());
      await getSimulatedCloud(frontEnd).populate(["kvm1", "kvm2", "kvm3"], 4);
    });
    after(() => cleanup.run());

    it("prints the log of a Job", async () => {
      const log = await runJob(frontEnd.namespace, "one-backup");
      expect((await readLog(frontEnd, "backup", "--follow")).trim()).to.equal(log.trim());
    });

    it("collects the logs and lists the rest for a user who may only read pods", async () => {
      const env = { KUBECONFIG: await createPodReader(frontEnd) };
      const files = await collect(
        frontEnd,
        "restricted",
        ["-n", frontEnd.namespace, "--since", "1s"],
        env,
      );
      expect(files).to.include.keys("logs/one-0/oned.log", "kubernetes/Pod.yaml");
      for (const gap of [
        "Warning: Kubernetes Secrets",
        "Event objects",
        "Node objects",
        "pods/exec",
      ]) {
        expect(files["summary.txt"]).to.contain(gap);
      }
    });

    it("shows the ResourceQuota that keeps backups from starting", async () => {
      const run = (...args: string[]) => kubectl(["-n", frontEnd.namespace, ...args]);
      await run("create", "quota", "team-budget", "--hard=limits.cpu=64");
      const isActive = async () => (await run("get", "quota", "-o", "yaml")).includes("used:");
      await eventually("the quota is enforced", isActive, 300, 2000);
      await run("create", "job", "one-backup-manual", "--from=cronjob/one-backup");
      const isRejected = async () => (await run("get", "events")).includes("failed quota");
      await eventually("the Job's pod is rejected", isRejected, 300, 2000);
      const files = await collect(frontEnd, "quota");
      await run("delete", "job/one-backup-manual", "quota/team-budget");
      await run("delete", "events", "--field-selector=reason=FailedCreate");
      expect(files["summary.txt"]).to.match(/Job\/one-backup-manual.*failed quota: team-budget/);
      expect(files["kubernetes/ResourceQuota.yaml"]).to.contain("limits.cpu");
    });

    it("shows a VM that runs on two hosts", async () => {
      await getSimulatedCloud(frontEnd).placeVm(1, "kvm2", "kvm3");
      // The periodic check starts 5 minutes after the pod.
      const check = "touch /run/one/check-wanted; grep -s danger /run/one/check.json || true";
      await eventually(
        "the check has run",
        async () => (await frontEnd.run(check)) !== "",
        600,
        10_000,
      );
      const files = await collect(frontEnd, "split-brain");
      expect(files["summary.txt"]).to.match(/danger: .*vm1.*kvm2.*kvm3/);
      expect(files["opennebula/vms.yaml"]).to.match(/NAME: vm1[^]*?HOSTNAME: kvm2/);
    });

    it("has no secret of a template or of the data volume, although the log prints them", async () => {
      const cloud = getSimulatedCloud(frontEnd);
      await cloud.call(
        "host.update",
        0,
        'IPMI_PASSWORD="Canary&OfHost"\nRACK_LOGIN="CanaryOfOddName"',
        1,
      );
      await cloud.call("datastore.update", cloud.datastore, 'NETAPP_PASS="Canary/OfStore"', 1);
      const generated = (await frontEnd.run("cut -d : -f 2 ~/.one/sunstone_auth ~/.one/one_key"))
        .trim()
        .split("\n");
      const secrets = [
        "Canary&OfHost",
        "Canary/OfStore",
        frontEnd.password,
        frontEnd.sshKey.privateKey,
        ...generated,
      ];
      await printToLog(frontEnd, "one-0", secrets.flatMap(encodeEveryWay).join("\n"));
      const files = await collect(frontEnd, "canaries", ["-n", frontEnd.namespace]);
      expect(findLeaks(files, ["OfHost", "OfOddName", "OfStore", ...generated])).to.deep.equal([]);
      expect(files["replicas/one-0.yaml"]).to.contain("STATE: solo");
      expect(files["opennebula/host-details.yaml"]).to.contain('RACK_LOGIN: "[omitted]"');
      expect(files["summary.txt"]).to.contain("3 of 3 hosts").and.not.to.contain("Redaction");
    });

    it("shows the setting that keeps oned from starting", async () => {
      const settings = [
        { file: "/etc/one/oned.conf", path: "TM_MAD/EXECUTABLE", value: "one_tm_site" },
      ];
      frontEnd.overrides = { ...frontEnd.overrides, settings };
      const before = await frontEnd.getPod();
      await applyManifests(await frontEnd.renderManifests());
      // By then the backoff outlasts the collection, so the kubelet deletes no log in between.
      const hasCrashed = ({ metadata, status }: Pod) =>
        metadata.uid !== before.metadata.uid &&
        status.containerStatuses?.some(
          ({ name, restartCount, state }) =>
            name === "oned" && restartCount > 2 && state?.running === undefined,
        ) === true;
      await frontEnd.waitForPod("oned has restarted in the new pod", hasCrashed, 900);
      const files = await collect(frontEnd, "wrong-setting");
      const failure = "File not exists: /usr/lib/one/mads/one_tm_site";
      expect(files["summary.txt"])
        .to.match(/one-0: not ready .*restarts? of oned/)
        .and.to.match(/Not collected[^]*hosts.yaml/);
      expect(files["logs/one-0/oned.previous.log"]).to.contain(failure);
      expect(files["inputs.yaml"]).to.contain("one_tm_site");
      expect(await readLog(frontEnd, "--previous")).to.contain(failure);
    });
  });

  describe("with three replicas", () => {
    const cleanup = new Cleanup();
    let frontEnd: TestFrontEnd;

    before(async () => {
      frontEnd = await TestFrontEnd.deploy(
        { ...replicaTestArgs, services: coreServices, replicas: 3 },
        undefined,
        true,
      );
      cleanup.add(() => frontEnd.remove());
    });
    after(() => cleanup.run());

    it("shows the NetworkPolicy that separates a follower from the leader", async () => {
      const { namespace } = frontEnd;
      const leader = await waitForLeaderPod(frontEnd);
      const victim = replicaPodNames.find((name) => name !== leader) ?? "";
      const spec = {
        podSelector: { matchLabels: { "statefulset.kubernetes.io/pod-name": victim } },
        policyTypes: ["Ingress"],
      };
      await applyManifests([
        {
          apiVersion: "networking.k8s.io/v1",
          kind: "NetworkPolicy",
          metadata: { name: "baseline", namespace },
          spec,
        },
      ]);
      // The policy blocks only new connections.
      const heal = await partitionPod({ namespace, pod: victim, container: "oned" });
      const readUnreachable = () =>
        readJsonPath(
          "{..annotations.opennebula-kubernetes/unreachable-replicas}",
          "pods",
          "-n",
          namespace,
        );
      await eventually(
        "the leader misses the follower",
        async () => (await readUnreachable()).includes(victim),
        300,
        2000,
      );
      const files = await collect(frontEnd, "partition");
      await heal();
      await kubectl(["delete", "networkpolicy", "-n", namespace, "baseline"]);
      expect(files["summary.txt"]).to.contain(`Replica ${victim} is unavailable`);
      expect(files["kubernetes/NetworkPolicy.yaml"]).to.contain(`pod-name: ${victim}`);
      for (const pod of replicaPodNames) {
        expect(files[`replicas/${pod}.yaml`], pod).to.contain("LOG_INDEX");
      }
    });

    it("follows the leader's log across a failover", async () => {
      await frontEnd.waitUntilReady();
      const output = new TextSink();
      const child = spawn(process.execPath, buildCliArgs("logs", "-n", frontEnd.namespace, "-f"));
      cleanup.add(() => child.kill());
      child.stdout.pipe(output);
      const expectLineOf = async (pod: string): Promise<string> => {
        await printToLog(frontEnd, pod, `written in ${pod}`);
        await eventually(
          `${pod} is followed`,
          () => Promise.resolve(output.text.includes(`written in ${pod}`)),
          180,
        );
        return pod;
      };
      const first = await expectLineOf(await waitForLeaderPod(frontEnd));
      await forceDeletePod({ namespace: frontEnd.namespace, pod: first, container: "oned" });
      await expectLineOf(await waitForLeaderPod(frontEnd, first));
      expect(output.text.match(/written in/g)).to.have.lengthOf(2);
    });
  });
});
