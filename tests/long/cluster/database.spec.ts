import { expect } from "chai";
import { ForeignNamespace } from "../../support/cluster/foreignNamespace";
import { exposedServicesWithoutUi } from "../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { pushDatabaseImage } from "../../support/image/auxiliaryImages";
import { findKubeObject, kubectl, readJsonPath } from "../../support/kubernetes/kubectl";
import { isReady, type Pod, getRestartCounts } from "../../support/kubernetes/podStatus";
import { eventually } from "../../support/util/eventually";

// OneFlow's log levels end at 3, and it crashes on a higher one.
const brokenSetting = {
  file: "/etc/one/oneflow-server.conf",
  path: ":log/:level",
  value: "9",
};
const cause =
  /Liveness probe failed: oneflow is down: the process exited .* with code 1: .*invalid log level/;

// The tests share one front-end and depend on their order.
describe("A front-end with a bundled database in another team's namespace", () => {
  const team = new ForeignNamespace();
  let namespace: unknown;
  let frontEnd: TestFrontEnd;

  before(async () => {
    const reference = pushDatabaseImage();
    namespace = (await team.findNamespace())?.metadata;
    const services = {
      ...exposedServicesWithoutUi,
      oneflow: { ...exposedServicesWithoutUi.oneflow, onFailure: "warn" as const },
    };
    const placement = { namespace: team.name, createNamespace: false };
    frontEnd = await TestFrontEnd.deploy(
      { ...placement, services, settings: [brokenSetting] },
      team.name,
    );
    await frontEnd.run("oneuser create early told-the-truth");
    const bundled = { reference: await reference, size: "1Gi" };
    await frontEnd.update({ ...frontEnd.overrides, database: { bundled, migrateFrom: "sqlite" } });
  });

  const findDatabasePod = (): Promise<Pod | undefined> =>
    findKubeObject<Pod>(["pod", "-n", team.name, "one-database-0"]);

  const scale = (replicas: number): Promise<string> =>
    kubectl(["scale", "-n", team.name, "statefulset/one-database", `--replicas=${replicas}`]);

  it("leaves the team's labels and pods unchanged", async () => {
    expect(namespace).to.have.deep.property("labels", {
      ...team.labels,
      "kubernetes.io/metadata.name": team.name,
    });
    expect((await team.findNamespace())?.metadata).to.deep.equal(namespace);
    await team.restartPod();
  });

  it("contains the data migrated from SQLite", async () => {
    expect(await frontEnd.run("oneuser show early")).to.contain("early");
    expect(await frontEnd.readLog("oned")).to.match(/user_pool: verified 3 identical rows/);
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
      cause.test(await readJsonPath("{..message}", "events", "-n", team.name, ...selector));
    // After 25 events, which the startup probes of a slow start use up, the kubelet sends one per pod in 5 minutes.
    await eventually("an event reports the cause", isReported, 360, 2000);
    const pod = await frontEnd.getPod();
    expect(isReady(pod)).to.equal(true);
    expect(getRestartCounts(pod)["oneflow"]).to.equal(0);
  });

  it("is unready while its database is unavailable, and recovers automatically", async () => {
    await scale(0);
    await frontEnd.waitForPod("the pod isn't ready", (pod) => !isReady(pod));
    await scale(1);
    await frontEnd.waitForPod("the pod is ready again", isReady);
    expect(await frontEnd.run("oneuser create late told-the-truth")).to.contain("ID: 3");
  });
});
