import { expect } from "chai";
import type { TitledFinding } from "../../../cli/lib/preflight/check";
import { ClientPod } from "../../support/cluster/clientPod";
import { runJsonReport } from "../../support/cluster/jsonReport";
import { ExternalAccessFixture, ExternalApiProbe } from "../../support/hosts/externalAccess";
import { buildImageFetch } from "../../support/hosts/grants";
import { kubectl, readJsonPath, tryExecInPod } from "../../support/kubernetes/kubectl";
import {
  isReady,
  killMainProcessScript,
  getWaitingReason,
} from "../../support/kubernetes/podStatus";
import { eventually } from "../../support/util/eventually";
import { runCommand } from "../../support/util/runCommand";
import { generateHostKey, generateUserKey } from "../../support/util/sampleKeys";

describe("A deployed front-end", () => {
  const view = ExternalAccessFixture.forSuite();

  it("passes the cluster checks of `doctor`", async () => {
    const findings = await runJsonReport<TitledFinding[]>(view.frontEnd, "doctor");
    const subjects = ["Cluster", "Storage", "Namespace", "Rights", "Registry"];
    const failed = findings.filter(
      ({ verdict, subject }) => verdict === "fails" && subjects.includes(subject),
    );
    expect(failed).to.deep.equal([]);
    const messages = findings.map(({ text }) => text).join("\n");
    expect(messages).to.contain("accepts the pod (dry run)");
  });

  it("shuts down cleanly for a new password, and then rejects the old one", async () => {
    const { frontEnd } = view;
    const { namespace, pod, password: oldPassword, name, image } = frontEnd;
    const client = await ClientPod.start(namespace, image.reference);
    await frontEnd.run("oneuser create witness told-the-truth");
    const follow = ["logs", "-n", namespace, pod, "-c", "oned", "--follow", "--tail=1"];
    const log = runCommand("kubectl", follow, { seconds: 120 });
    frontEnd.password = `${oldPassword}-new`;
    await frontEnd.update();
    expect((await log).stdout).to.contain("All modules finalized");
    const service = `${name}.${namespace}.svc`;
    expect(await client.canLogIn(service, "oneadmin", frontEnd.password)).to.equal(true);
    expect(await client.canLogIn(service, "oneadmin", oldPassword)).to.equal(false);
    expect(await client.canLogIn(service, "witness", "told-the-truth")).to.equal(true);
  });

  describe("and its host", () => {
    const readLines = async (file: string): Promise<string[]> =>
      (await view.host.run(`cat ${file}`)).stdout.split("\n");

    /** Connects back from the host as an image transfer does: with the forwarded agent and strict host key checking. */
    async function expectFrontEndKnown(): Promise<void> {
      const fetch = buildImageFetch("kvm1", view.address, "StrictHostKeyChecking=yes");
      expect(await view.frontEnd.run(fetch)).to.equal(view.frontEnd.pod);
    }

    before(() => view.frontEnd.enroll({ hypervisors: [view.host.toHypervisorArgs("kvm1")] }));

    it("keep SSH working in both directions during a two-step key rotation", async () => {
      const { frontEnd } = view;
      const [oldKey, oldHostKey] = [frontEnd.sshKey, frontEnd.hostKey];
      const [next, nextHost] = [generateUserKey(), generateHostKey()];
      const keyRotation = {
        furtherSshPublicKeys: [next.publicKey],
        furtherHostPublicKeys: [nextHost.publicKey],
      };
      const done = /^kvm1: its SSH keys are up to date$/m;
      expect(await frontEnd.enroll({ keyRotation })).to.match(done);
      const both = [oldKey.publicKey, next.publicKey];
      expect(await readLines(".ssh/authorized_keys")).to.include.members(both);
      await expectFrontEndKnown();

      [frontEnd.sshKey, frontEnd.hostKey] = [next, nextHost];
      expect(await frontEnd.enroll({ keyRotation: {} })).to.match(done);
      expect(await readLines(".ssh/authorized_keys")).to.include(next.publicKey);
      expect(await readLines(".ssh/authorized_keys")).not.to.include(oldKey.publicKey);
      const old = `${view.address} ${oldHostKey.publicKey}`;
      expect(await readLines(".ssh/known_hosts")).not.to.include(old);
      await expectFrontEndKnown();
    });
  });

  describe("has an external API port that", () => {
    async function expectAnswers(seconds: number, disturb: () => Promise<void>): Promise<void> {
      const questions = new ExternalApiProbe(view, seconds);
      await Promise.all([disturb(), questions.finished]);
      expect(questions.failures).to.deep.equal([]);
      expect(questions.successes).to.be.greaterThan(seconds * 5);
    }

    it("stays open while every sidecar is in a crash loop", async () => {
      const { frontEnd } = view;
      const crash = async (role: string): Promise<void> => {
        const isLooping = async (): Promise<boolean> => {
          await tryExecInPod(frontEnd.getContainerRef(role), killMainProcessScript);
          return getWaitingReason(await frontEnd.getPod(), role) === "CrashLoopBackOff";
        };
        await eventually(`${role} is in a crash loop`, isLooping, 50);
      };
      const sidecars = ["hem", "fireedge", "guacd", "oneflow", "onegate"];
      await expectAnswers(60, async () => {
        await Promise.all(sidecars.map(crash));
      });
      await frontEnd.waitForPod("the pod is ready", isReady, 180);
    });

    it("routes only to pod 0 when a user scales the StatefulSet by hand", async () => {
      const { namespace, name, pod } = view.frontEnd;
      const scale = (replicas: number): Promise<string> =>
        kubectl(["scale", "-n", namespace, `statefulset/${name}`, `--replicas=${replicas}`]);
      await expectAnswers(20, async () => {
        await scale(2);
        const second = ["logs", "-n", namespace, `${name}-1`, "-c", "prepare"];
        const isRejected = async (): Promise<boolean> =>
          (await kubectl(second).catch(() => "")).includes("is a second replica of a front-end");
        await eventually("the second pod refuses to start", isRejected, 60);
        const slices = ["endpointslices", "-l", `kubernetes.io/service-name=${name}`];
        expect(await readJsonPath("{..targetRef.name}", "-n", namespace, ...slices)).to.equal(pod);
      });
      await scale(1);
    });
  });
});
