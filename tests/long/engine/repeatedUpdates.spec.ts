import { expect } from "chai";
import { execAsOneadmin } from "../../support/cluster/connectivity";
import {
  type EngineProject,
  useEngineProject,
  captureFailure,
} from "../../support/engine/engineProject";
import { recordResourceChanges } from "../../support/engine/resourceChanges";
import { readJsonPath } from "../../support/kubernetes/kubectl";
import { getTestRegistry } from "../../support/mocha/prerequisites";

const namespace = "engine-again";
const firstPassword = "First-canary-of-the-engine-test";
const secondPassword = "Second-canary-of-the-engine-test";

const readUid = (kind: string, name: string): Promise<string> =>
  readJsonPath("{.metadata.uid}", kind, name, "-n", namespace);
const readPvcUid = (): Promise<string> => readUid("pvc", `data-${namespace}-0`);

describe("repeated and rejected updates under the Pulumi engine", () => {
  const config = {
    "tproxy.onegateRemoteAddr": "192.0.2.10",
    "expose.loadBalancerSourceRanges[0]": "0.0.0.0/0",
  };
  const engine = useEngineProject(namespace, config, { build: true });
  let project: EngineProject;

  before(async () => {
    ({ project } = engine);
    await project.configureSecret("credentials.oneadminPassword", firstPassword);
  });

  it("reports all invalid inputs at once in the preview", async () => {
    await project.configure({ hostname: "one_1", monitorAddress: "http://one" });
    const failure = await captureFailure(() => project.stack.preview());
    await project.configure({ hostname: "one.example.net", monitorAddress: "" });
    expect(failure).to.contain('hostname: "one_1" is not a DNS name');
    expect(failure).to.contain(
      'monitorAddress: "http://one" must be only a name or address. Use "one"',
    );
    expect(failure).not.to.contain(firstPassword);
  });

  it("previews exactly the resources that `up` creates", async () => {
    const preview = await project.stack.preview();
    const up = await project.stack.up();
    expect(up.summary.resourceChanges).to.deep.equal(preview.changeSummary);
    expect(up.stdout).not.to.contain(firstPassword);
  });

  // pulumi-kubernetes 4.29 and later use one field manager to create an object and another to preview its first update.
  it("accepts a switch to the host network in the preview of the first update", async () => {
    const { configText } = project;
    project.setInput("expose", { type: "ClusterIP", hostNetwork: true });
    const changes = await recordResourceChanges((options) =>
      project.stack.preview(options),
    ).finally(() => (project.configText = configText));
    expect(changes).to.include.members([
      `update Service ${namespace}`,
      `update StatefulSet ${namespace}`,
    ]);
  });

  it("changes nothing in a second `up --refresh`", async () => {
    const changes = await recordResourceChanges((options) =>
      project.stack.up({ ...options, refresh: true }),
    );
    expect(changes).to.deep.equal([]);
  });

  it("keeps the pod running if the image can't be pulled, and reports the cause on every attempt", async () => {
    const pod = await readUid("pod", `${namespace}-0`);
    const { configText } = project;
    const reference = `${getTestRegistry() ?? ""}/nothing:7.4.0`;
    await project.stack.removeConfig("image");
    await project.configure({ "image.reference": reference });
    for (const attempt of [1, 2]) {
      const failure = await captureFailure(() => project.stack.up());
      expect(failure, String(attempt)).to.contain(`"${reference}" can't run in this cluster`);
      expect(failure).to.contain("not found");
      expect(await readUid("pod", `${namespace}-0`)).to.equal(pod);
    }
    project.configText = configText;
    await project.stack.up();
  });

  it("rejects a smaller volume in the preview", async () => {
    await project.configure({ "storage.size": "1Gi" });
    const failure = await captureFailure(() => project.stack.preview());
    await project.configure({ "storage.size": "2Gi" });
    expect(failure).to.contain('storage.size: "1Gi" is smaller than the existing PVC (2Gi)');
  });

  it("retains the data volume on `destroy`, and reuses it with a new password", async () => {
    const before = await readPvcUid();
    await execAsOneadmin(namespace, "oneuser create kept Kept-1");
    await project.stack.destroy();
    expect(await readPvcUid()).to.equal(before);

    await project.configureSecret("credentials.oneadminPassword", secondPassword);
    await project.stack.up();
    expect(await readPvcUid()).to.equal(before);
    expect(await execAsOneadmin(namespace, "cat ~/.one/one_auth")).to.contain(secondPassword);
    expect(await execAsOneadmin(namespace, "oneuser show kept")).to.contain("kept");
  });
});
