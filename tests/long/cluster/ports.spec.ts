import { expect } from "chai";
import { ExternalAccessFixture, ExternalApiProbe } from "../../support/hosts/externalAccess";
import { eventually } from "../../support/image/docker";
import { kubectl, readJsonPath, tryExecInPod } from "../../support/kubernetes/kubectl";
import {
  isReady,
  killMainProcessScript,
  getWaitingReason,
} from "../../support/kubernetes/podStatus";

describe("The API port, accessed from outside the cluster", () => {
  const view = ExternalAccessFixture.forSuite();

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
