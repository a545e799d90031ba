import { expect } from "chai";
import { ForeignTeam } from "../../support/foreignTeam";
import { find, read } from "../../support/kubectl";
import { engineForChapter, EngineProject, failureOf } from "../../support/project";
import { executableOnPath } from "../../support/searchPath";
import { skipBecause } from "../../support/skip";

const name = "namespace-test";

describe("a stack in a namespace that another team made", () => {
  const team = new ForeignTeam();
  let project: EngineProject;

  before(async () => {
    project = await EngineProject.withFrontEnd(name);
    await project.configure({ namespace: team.name });
  });

  after(() => project.end(team.name));

  async function isAsItWas(): Promise<void> {
    const labels = { ...team.labels, "kubernetes.io/metadata.name": team.name };
    expect((await team.namespace())?.metadata.labels).to.deep.equal(labels);
    await team.restartPod();
  }

  it("leaves labels and pods as they are, and warns of the looser Pod Security", async () => {
    const { stdout } = await project.stack.up();
    expect(stdout).to.contain(`namespace: "${team.name}" exists and isn't this stack's`);
    expect(stdout).to.contain('it enforces Pod Security "privileged"');
    await isAsItWas();
    await project.stack.destroy();
    await isAsItWas();
  });

  it("is refused where `destroy` would delete the namespace, and says what to write instead", async function () {
    // Pulumi takes it, whatever its version is, and those before 4.34 refuse nothing.
    if (executableOnPath("pulumi-resource-kubernetes", process.env)) {
      skipBecause(this, "the provider on PATH may be too old");
    }
    await project.configure({ "storage.retain": "false" });
    const failure = await failureOf(() => project.stack.up());
    expect(failure).to.contain("namespace: it exists and isn't in the state of this stack");
    expect(failure).to.contain("set `createNamespace: false` to use it as it is");
    await isAsItWas();
  });

  it("takes away at `destroy` what it made in it, and nothing else", async () => {
    await project.configure({
      createNamespace: "false",
      name: `${name}-2`,
      "storage.retain": "false",
    });
    await project.stack.up();
    await project.stack.destroy();
    expect(await find(["pvc", "-n", team.name, `data-${name}-2-0`])).to.equal(undefined);
    await isAsItWas();
  });
});

describe("a stack whose data was to stay, and may go", () => {
  const name = "retain-test";
  const engine = engineForChapter(name, {});

  it("lets `destroy` take the volume and the namespace, without a restart before", async () => {
    const { stack } = engine.project;
    await stack.up();
    const identities = (): Promise<string> =>
      read("{..metadata.uid}", "-n", name, `pvc/data-${name}-0`, `pod/${name}-0`);
    const before = await identities();
    await engine.project.configure({ "storage.retain": "false" });
    await stack.up();
    expect(await identities()).to.equal(before);
    await stack.destroy();
    expect(await find(["namespace", name])).to.equal(undefined);
  });
});
