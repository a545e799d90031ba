import { expect } from "chai";
import { packageRoot } from "../../../../components/util";
import { DiffProject } from "../../../support/cli/diffProject";
import { buildEngineEnv, useInstalledEngine } from "../../../support/engine/engineProject";
import { getTestImage } from "../../../support/image/testImage";
import { minimal } from "../../../support/scenarios";
import { runForOutput } from "../../../support/util/runCommand";

const namespace = "engine-view-test";
const canaries = ["canary-of-what-is-deployed", "canary-of-the-head"] as const;

// The transform stops Pulumi from waiting for pods, and from replacing Jobs and pods that aren't ready. It
// waits for the preflight pod, whose report of the image's release determines the StatefulSet.
const program = `
const { OpenNebula } = require("${packageRoot()}");
const pulumi = require("@pulumi/pulumi");
const args = new pulumi.Config().requireObject("args");
const unawaited = { "pulumi.com/skipAwait": "true", "pulumi.com/replaceUnready": "false" };
const skip = ({ type, props, opts }) => type.startsWith("kubernetes:") && type !== "kubernetes:core/v1:Pod"
  ? { opts, props: { ...props, status: undefined, metadata: { ...props.metadata, annotations: { ...props.metadata?.annotations, ...unawaited } } } }
  : undefined;
new OpenNebula("one", args, { transforms: [skip] });
`;

describe("diff --engine", function () {
  let project: DiffProject;
  let env: Record<string, string>;
  let image: object;

  const withPassword = (oneadminPassword: string, overrides: object = {}): object => ({
    ...minimal,
    image,
    namespace,
    storage: { retain: false },
    credentials: { oneadminPassword },
    ...overrides,
  });

  const pulumi = (...args: string[]): Promise<string> =>
    runForOutput("pulumi", [...args, "--stack", "dev", "--non-interactive"], {
      cwd: project.directory,
      env: { ...process.env, ...env },
      seconds: 300,
    });

  const runDiff = (...flags: string[]): ReturnType<DiffProject["runDiff"]> =>
    project.runDiff(env, "--base", "deployed", "--head", "HEAD", "--engine", ...flags);

  before(async () => {
    useInstalledEngine();
    // Use a working image, because the preview would report a failed preflight pod.
    image = { reference: (await getTestImage()).reference };
    project = new DiffProject();
    env = buildEngineEnv(project.directory);
    project.write("index.js", program);
    project.write(".gitignore", "node_modules\n.pulumi\n");
    project.writeStackConfig(withPassword(canaries[0]));
    await pulumi("stack", "init");
    project.commit();
    project.git("tag", "deployed");
    await pulumi("up", "--yes", "--skip-preview");
  });

  beforeEach(() => {
    project.git("checkout", "--quiet", "--force", "-B", "work", "deployed");
  });

  after(async () => {
    await pulumi("destroy", "--yes", "--skip-preview");
  });

  function commitArgs(args: object): void {
    project.writeStackConfig(args);
    project.commit();
  }

  it("confirms that the Pulumi preview matches the plan", async () => {
    const args = { labels: { team: "cloud" }, hostname: "one.example.net" };
    commitArgs(withPassword(canaries[0], args));
    const { stdout, stderr } = await runDiff();
    expect(stdout, stdout + stderr).to.contain(
      "The Pulumi preview of stack dev matches this plan.",
    );
  });

  it("reports a changed secret without its value", async () => {
    commitArgs(withPassword(canaries[1]));
    const { code, stdout, stderr } = await runDiff();
    expect(code, stdout + stderr).to.equal(4);
    expect(stdout).to.contain("the old oneadmin password");
    for (const canary of canaries) expect(stdout + stderr).not.to.contain(canary);
  });

  it("reports configuration drift", async () => {
    const patch = JSON.stringify({ spec: { sessionAffinity: "ClientIP" } });
    const service = ["-n", namespace, "service", "one"];
    await runForOutput("kubectl", ["patch", ...service, "--type=merge", "-p", patch]);
    await runForOutput("kubectl", [
      "label",
      ...service,
      "app.kubernetes.io/version=0.0.0",
      "--overwrite",
    ]);
    commitArgs(withPassword(canaries[0]));
    const { code, stdout, stderr } = await runDiff();
    expect(stdout, stderr).to.contain("The preview also updates Service one");
    expect(code).to.equal(3);
  });

  it("explains why there is no preview for a stack that the backend doesn't have", async () => {
    project.writeStackConfig(withPassword(canaries[0]), "other");
    project.commit();
    const { stdout } = await runDiff("--stack", "other");
    expect(stdout).to.contain(
      "The Pulumi preview of stack other failed: no stack named 'other' found.",
    );
  });
});
