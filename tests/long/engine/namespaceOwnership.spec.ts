import { expect } from "chai";
import { ForeignNamespace } from "../../support/cluster/foreignNamespace";
import {
  getTestImageConfig,
  useEngineProject,
  EngineProject,
  captureFailure,
} from "../../support/engine/engineProject";
import { findKubeObject, readJsonPath } from "../../support/kubernetes/kubectl";

const name = "namespace-test";
/** A backup volume would retain the namespace in any case. */
const withoutBackups = { "backup.enabled": "false" };

describe("stack in a namespace that another team created", () => {
  const team = new ForeignNamespace();
  let project: EngineProject;

  before(async () => {
    project = await EngineProject.withFrontEnd(name, await getTestImageConfig());
    await project.configure({ namespace: team.name, ...withoutBackups });
  });

  after(() => project.remove(team.name));

  async function expectUnchanged(): Promise<void> {
    const labels = { ...team.labels, "kubernetes.io/metadata.name": team.name };
    expect((await team.findNamespace())?.metadata.labels).to.deep.equal(labels);
    await team.restartPod();
  }

  it("leaves labels and pods unchanged, and warns about the weaker Pod Security level", async () => {
    const { stdout } = await project.stack.up();
    expect(stdout).to.contain(`namespace: "${team.name}" wasn't created by this stack`);
    expect(stdout).to.contain('It enforces Pod Security "privileged"');
    await expectUnchanged();
    await project.stack.destroy();
    await expectUnchanged();
  });

  it("is rejected, with a hint, if `destroy` would delete the namespace", async () => {
    await project.configure({ "storage.retain": "false" });
    const failure = await captureFailure(() => project.stack.up());
    expect(failure).to.contain(
      "namespace: the namespace exists but isn't in the state of this stack",
    );
    expect(failure).to.contain("set `createNamespace: false` to use it unchanged");
    await expectUnchanged();
  });

  it("deletes only its own objects on `destroy`", async () => {
    await project.configure({
      createNamespace: "false",
      name: `${name}-2`,
      "storage.retain": "false",
    });
    await project.stack.up();
    await project.stack.destroy();
    expect(await findKubeObject(["pvc", "-n", team.name, `data-${name}-2-0`])).to.equal(undefined);
    await expectUnchanged();
  });
});

describe("stack whose `storage.retain` changes to false", () => {
  const name = "retain-test";
  const engine = useEngineProject(name, withoutBackups);

  it("doesn't restart the pod, and lets `destroy` delete the volume and the namespace", async () => {
    const { stack } = engine.project;
    await stack.up();
    const readUids = (): Promise<string> =>
      readJsonPath("{..metadata.uid}", "-n", name, `pvc/data-${name}-0`, `pod/${name}-0`);
    const before = await readUids();
    await engine.project.configure({ "storage.retain": "false" });
    await stack.up();
    expect(await readUids()).to.equal(before);
    await stack.destroy();
    expect(await findKubeObject(["namespace", name])).to.equal(undefined);
  });
});
