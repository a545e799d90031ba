import { expect } from "chai";
import { loadBalancerIpAnnotation } from "../../../support/cluster/loadBalancer";
import { readJsonPath } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipAfterFailure } from "../../../support/mocha/skip";
import { projectRoot } from "../../../support/projectFiles";
import { eventually } from "../../../support/util/eventually";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { ReadmeCloud, readmeAddress } from "../acceptance/cloud";

// The tests share one cloud and run in order.
describe("The README's program behind MetalLB, with a deleted pod after each update", function () {
  this.timeout(1_800_000);
  skipAfterFailure(this);
  const remains = new Cleanup();
  let cloud: ReadmeCloud;

  const readRevision = () =>
    readJsonPath("{.status.updateRevision}", "-n", "one", "statefulset/one");

  /** Asserts that the hosts are monitored, and reach the API through the announcing node. */
  async function expectReachableCloud(): Promise<void> {
    const isWorking = async (): Promise<boolean> => {
      const { host } = cloud.hosts[0];
      const closed = await host.listUnreachablePorts(cloud.address, [22, 2633, 4124, 5030]);
      const states = await cloud.run("onehost list --no-header -l STAT");
      return closed.length === 0 && /^on\s+on$/.test(states);
    };
    await eventually("both hosts are monitored, and reach the front-end", isWorking, 120, 2000);
  }

  async function updateAndRestart(): Promise<string> {
    const output = await cloud.up();
    await cloud.deleteLeaderPod();
    await expectReachableCloud();
    return output;
  }

  /** Runs an update that MetalLB refuses, and asserts that it names the reason and the rollback within a minute. */
  async function expectRefusal(): Promise<void> {
    const revision = await readRevision();
    const start = Date.now();
    const { code, output } = await cloud.project.run(["pulumi", "up", "--yes", "--skip-preview"]);
    expect(code, output).not.to.equal(0);
    expect(Date.now() - start, output).to.be.below(60_000);
    expect(output).to.contain("is not allowed in config");
    expect(output).to.contain(`set "${loadBalancerIpAnnotation}" to "${cloud.address}"`);
    expect(await readRevision(), "the pod template").to.equal(revision);
  }

  before(async function () {
    await requireRealHosts(this);
    cloud = await ReadmeCloud.create(remains, projectRoot);
  });

  after(() => remains.run());

  it("fails a first update with a refused address, and deploys after the correction", async () => {
    cloud.set({ expose: cloud.metalLb.buildExpose("192.0.2.51") });
    const { code, output } = await cloud.project.run(["pulumi", "up", "--yes"]);
    expect(code, output).not.to.equal(0);
    expect(output).to.contain("is not allowed in config");
    cloud.set({ expose: cloud.metalLb.buildExpose(readmeAddress) });
    await updateAndRestart();
  });

  for (const replicas of [3, 1]) {
    it(`scales to ${replicas}`, async () => {
      cloud.set({ replicas });
      await updateAndRestart();
    });
  }

  it("keeps the hosts monitored if `monitorAddress` doesn't resolve", async () => {
    cloud.set({ monitorAddress: "typo.example.net" });
    const { code, output } = await cloud.project.run(["pulumi", "up", "--yes"]);
    expect(code, output).not.to.equal(0);
    expect(output).to.contain("can't resolve typo.example.net");
    await cloud.setEnrollment(false);
    await updateAndRestart();
    await cloud.setEnrollment();
  });

  it("follows a move with the default `hostname` and `monitorAddress`", async () => {
    await cloud.moveTo("cloud.example.net");
    cloud.set("hostname: undefined, monitorAddress: undefined");
    await updateAndRestart();
    expect(await cloud.type("pulumi stack output endpoints")).to.contain(`//${cloud.address}:2633`);
  });

  it("fails while MetalLB refuses the requested address", async () => {
    cloud.set({ expose: cloud.metalLb.buildExpose("192.0.2.51") });
    await expectRefusal();
    await cloud.deleteLeaderPod();
    await expectRefusal();
  });

  it("is repaired by one update, and deploys a VM", async () => {
    cloud.set({ expose: cloud.metalLb.buildExpose(readmeAddress) });
    await updateAndRestart();
    const [host] = cloud.hosts;
    await cloud.guests.prepare(host);
    const request = await cloud.guests.attachClient(host, await cloud.guests.start(host));
    await eventually("the guest reaches OneGate", async () =>
      (await request(5030)).includes('"ID":"0"'),
    );
    await cloud.type("pulumi preview --expect-no-changes");
    const status = await cloud.type("npx opennebula-kubernetes status --json");
    const { differences } = JSON.parse(status) as { differences: { object: string }[] };
    expect(
      differences.map(({ object }) => object),
      "only the removed replicas' data",
    ).to.deep.equal(["PersistentVolumeClaim data-one-1", "PersistentVolumeClaim data-one-2"]);
  });
});
