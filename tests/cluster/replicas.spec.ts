import { expect } from "chai";
import { eventually } from "../support/docker";
import { FrontEnd } from "../support/frontEnd";
import { losePod, read } from "../support/kubectl";
import { all, fewer, forMembers, leaderOf, ofWhat } from "../support/members";

describe(`a front-end with several replicas of ${ofWhat}`, () => {
  let frontEnd: FrontEnd;

  before(async () => {
    frontEnd = await FrontEnd.deploy({ ...forMembers, services: fewer, replicas: 3 });
  });
  after(() => frontEnd.remove());

  /** Returns the endpoint addresses of the Service, separated by spaces. */
  const readEndpoints = (): Promise<string> => {
    const slices = ["endpointslices", "-l", "kubernetes.io/service-name=one"];
    return read("{..addresses[*]}", "-n", frontEnd.namespace, ...slices);
  };

  const readPodIp = (pod: string): Promise<string> =>
    read("{.status.podIP}", "-n", frontEnd.namespace, "pod", pod);

  it("routes the Service to the only leader, and runs OneFlow only there", async () => {
    const leader = await leaderOf(frontEnd);
    expect(await readEndpoints()).to.equal(await readPodIp(leader));
    const probe = "healthy oneflow && nc -z 127.0.0.1 2474 && echo yes || echo no";
    const isRunning = async (pod: string): Promise<boolean> =>
      (await frontEnd.run(probe, pod, "oneflow")) === "yes";
    await eventually("OneFlow runs beside the leader", () => isRunning(leader));
    for (const other of all.filter((pod) => pod !== leader)) {
      expect(await isRunning(other), other).to.equal(false);
    }
  });

  it("elects another leader when the leader's pod is lost, and recovers all replicas", async () => {
    const lost = await leaderOf(frontEnd);
    await losePod({ namespace: frontEnd.namespace, pod: lost });
    const next = await leaderOf(frontEnd, lost);
    const address = await readPodIp(next);
    await eventually("the Service routes only to the new leader", async () => {
      return (await readEndpoints()) === address;
    });
    expect(await frontEnd.run("oneuser show 0", next)).to.contain("oneadmin");
    await frontEnd.ready();
  });
});
