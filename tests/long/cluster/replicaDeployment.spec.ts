import { expect } from "chai";
import {
  replicaPodNames,
  exposedServicesWithoutUi,
  replicaTestArgs,
  waitForLeaderPod,
  serverDescription,
} from "../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { eventually } from "../../support/image/docker";
import { forceDeletePod, readJsonPath } from "../../support/kubernetes/kubectl";

describe(`a front-end with several replicas of ${serverDescription}`, () => {
  let frontEnd: TestFrontEnd;

  before(async () => {
    frontEnd = await TestFrontEnd.deploy({
      ...replicaTestArgs,
      services: exposedServicesWithoutUi,
      replicas: 3,
    });
  });
  after(() => frontEnd.remove());

  /** Returns the endpoint addresses of the Service, separated by spaces. */
  const readEndpoints = (): Promise<string> => {
    const slices = ["endpointslices", "-l", "kubernetes.io/service-name=one"];
    return readJsonPath("{..addresses[*]}", "-n", frontEnd.namespace, ...slices);
  };

  const readPodIp = (pod: string): Promise<string> =>
    readJsonPath("{.status.podIP}", "-n", frontEnd.namespace, "pod", pod);

  it("routes the Service to the only leader, and runs OneFlow only there", async () => {
    const leader = await waitForLeaderPod(frontEnd);
    expect(await readEndpoints()).to.equal(await readPodIp(leader));
    const probe = "healthy oneflow && nc -z 127.0.0.1 2474 && echo yes || echo no";
    const isRunning = async (pod: string): Promise<boolean> =>
      (await frontEnd.run(probe, pod, "oneflow")) === "yes";
    await eventually("OneFlow runs beside the leader", () => isRunning(leader));
    for (const other of replicaPodNames.filter((pod) => pod !== leader)) {
      expect(await isRunning(other), other).to.equal(false);
    }
  });

  it("elects another leader when the leader's pod is lost, and recovers all replicas", async () => {
    const lost = await waitForLeaderPod(frontEnd);
    await forceDeletePod({ namespace: frontEnd.namespace, pod: lost });
    const next = await waitForLeaderPod(frontEnd, lost);
    const address = await readPodIp(next);
    await eventually("the Service routes only to the new leader", async () => {
      return (await readEndpoints()) === address;
    });
    expect(await frontEnd.run("oneuser show 0", next)).to.contain("oneadmin");
    await frontEnd.waitUntilReady();
  });
});
