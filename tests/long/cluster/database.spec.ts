import { expect } from "chai";
import { eventually } from "../../support/docker";
import { ForeignTeam } from "../../support/foreignTeam";
import { FrontEnd } from "../../support/frontEnd";
import { find, kubectl, read } from "../../support/kubectl";
import { fewer } from "../../support/members";
import { databaseImageInCluster } from "../../support/otherImages";
import { isReady, type Pod, restarts } from "../../support/pods";

const brokenSetting = {
  file: "/etc/one/oneflow-server.conf",
  path: ":core_auth",
  value: "nonsense",
};
const cause =
  /Liveness probe failed: oneflow is down: the process exited .* with code 1: .*core_auth nonsense/;

// The tests share one front-end and depend on their order.
describe("A front-end with a bundled database in another team's namespace", () => {
  const team = new ForeignTeam();
  let namespace: unknown;
  let frontEnd: FrontEnd;

  before(async () => {
    const reference = databaseImageInCluster();
    namespace = (await team.namespace())?.metadata;
    const services = { ...fewer, oneflow: { ...fewer.oneflow, onFailure: "warn" as const } };
    const placement = { namespace: team.name, createNamespace: false };
    frontEnd = await FrontEnd.deploy(
      { ...placement, services, settings: [brokenSetting] },
      team.name,
    );
    await frontEnd.run("oneuser create early told-the-truth");
    const bundled = { reference: await reference, size: "1Gi" };
    await frontEnd.update({ ...frontEnd.declared, database: { bundled, migrateFrom: "sqlite" } });
  });

  const findDatabasePod = (): Promise<Pod | undefined> =>
    find<Pod>(["pod", "-n", team.name, "one-database-0"]);

  const scale = (replicas: number): Promise<string> =>
    kubectl(["scale", "-n", team.name, "statefulset/one-database", `--replicas=${replicas}`]);

  it("leaves the team's labels and pods unchanged", async () => {
    expect(namespace).to.have.deep.property("labels", {
      ...team.labels,
      "kubernetes.io/metadata.name": team.name,
    });
    expect((await team.namespace())?.metadata).to.deep.equal(namespace);
    await team.restartPod();
  });

  it("contains the data migrated from SQLite", async () => {
    expect(await frontEnd.run("oneuser show early")).to.contain("early");
    expect(await frontEnd.log("oned")).to.match(/user_pool: verified 3 identical rows/);
    const home = await frontEnd.run("ls /var/lib/one /var/lib/one/backups");
    expect(home)
      .to.match(/before-move-\w+\.db/)
      .and.not.to.match(/^one\.db$/m);
  });

  it("keeps both pods in a no-op update", async () => {
    const readUids = async () =>
      [await frontEnd.findPod(), await findDatabasePod()].map((pod) => pod?.metadata.uid);
    const before = await readUids();
    await frontEnd.update();
    expect(await readUids()).to.deep.equal(before);
  });

  it("stays ready and emits an event when a sidecar with `onFailure: warn` fails", async () => {
    const selector = ["--field-selector", `involvedObject.name=${frontEnd.pod}`];
    const isReported = async (): Promise<boolean> =>
      cause.test(await read("{..message}", "events", "-n", team.name, ...selector));
    await eventually("an event reports the cause", isReported, 180);
    const pod = await frontEnd.currentPod();
    expect(isReady(pod)).to.equal(true);
    expect(restarts(pod)["oneflow"]).to.equal(0);
  });

  it("is unready while its database is unavailable, and recovers automatically", async () => {
    await scale(0);
    await frontEnd.podIs("the pod isn't ready", (pod) => !isReady(pod));
    await scale(1);
    await frontEnd.podIs("the pod is ready again", isReady);
    expect(await frontEnd.run("oneuser create late told-the-truth")).to.contain("ID: 3");
  });
});
