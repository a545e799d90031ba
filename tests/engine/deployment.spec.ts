import { expect } from "chai";
import { isPortOpen, getStringOutput } from "../support/cluster/connectivity";
import { type EngineProject, useEngineProject } from "../support/engine/engineProject";
import { expectQuietOutput } from "../support/engine/output";
import { recordResourceChanges } from "../support/engine/resourceChanges";
import { readJsonPath } from "../support/kubernetes/kubectl";

const namespace = "engine-test";
const password = "A-canary-of-the-engine-test";

// The tests share one deployment and run in order.
describe("front-end deployed by the Pulumi engine", () => {
  const engine = useEngineProject(namespace, {}, { build: true });
  let project: EngineProject;

  before(async () => {
    ({ project } = engine);
    await project.configureSecret("credentials.oneadminPassword", password);
  });

  it("listens on every port of the load balancer after one `up`, and leaks no secret", async () => {
    const { outputs, stdout } = await project.stack.up();
    const address = getStringOutput(outputs, "hostname");
    expect(getStringOutput(outputs, "monitorAddress")).to.equal(address);
    for (const port of [2633, 2634, 2616, 2474, 5030, 4124, 22]) {
      expect(await isPortOpen(address, port), `port ${port}`).to.equal(true);
    }
    expect(getStringOutput(outputs, "imageReference")).to.match(/@sha256:[0-9a-f]{64}$/);
    expectQuietOutput(stdout);
    expect(outputs["resourceNames"]?.value).to.include({
      service: namespace,
      statefulSet: namespace,
    });
    const state = project.readBackendFiles();
    expect(state).to.contain(`data-${namespace}-0`);
    expect(stdout + state).not.to.contain(password);
    expect(state).not.to.contain("PRIVATE KEY-----");
  });

  it("previews a changed plan for the hosts without printing it", async () => {
    await project.configure({ hostname: "one.example.net" });
    const { stdout } = await project.stack.preview({ diff: true });
    expect(stdout).to.match(/data \(hidden\)[^]*opennebula-kubernetes\/checksum: /);
    expect(stdout).not.to.contain("hypervisors.json");
  });

  it("updates the hostname in place and propagates it to the hypervisors", async () => {
    expect(await recordResourceChanges((options) => project.stack.up(options))).to.deep.equal([
      `replace ConfigMap ${namespace}-hypervisors`,
      `replace Job ${namespace}-hypervisors`,
      `replace Job ${namespace}-start`,
      `update OpenNebula ${namespace}`,
      `update StatefulSet ${namespace}`,
    ]);
  });

  it("rejects names without a random part before anything changes", async () => {
    await project.configure({ "pulumi:autonaming.mode": "verbatim" });
    expect(await project.stack.up().then(() => "", String)).to.contain(
      "pulumi:autonaming omits them",
    );
    await project.configure({ "pulumi:autonaming.mode": "default" });
  });

  it("restarts for a new password although the provider may update Secrets in place", async () => {
    await project.configure({ "kubernetes:enableSecretMutable": "true" });
    await project.configureSecret("credentials.oneadminPassword", `${password}-2`);
    expect(
      await recordResourceChanges((options) => project.stack.preview(options)),
    ).to.include.members([
      `replace Secret ${namespace}-credentials`,
      `update StatefulSet ${namespace}`,
    ]);
  });

  it("retains the data volume on `destroy`", async () => {
    const pvc = ["pvc", `data-${namespace}-0`, "-n", namespace];
    const before = await readJsonPath("{.metadata.uid}", ...pvc);
    await project.stack.destroy();
    expect(await readJsonPath("{.metadata.uid}", ...pvc)).to.equal(before);
  });
});
