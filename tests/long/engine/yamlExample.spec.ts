import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { callAsOneadmin } from "../../image/support/xmlRpc";
import { buildEngineEnv, useInstalledEngine } from "../../support/engine/engineProject";
import { readCaCertificate } from "../../support/engine/planEffects";
import { getTestImage } from "../../support/image/testImage";
import { removeNamespace } from "../../support/kubernetes/kubectl";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { runForOutput } from "../../support/util/runCommand";
import { createTempDir, TempDir } from "../../support/util/tempDir";

const namespace = "yaml-example";

describe("the YAML example, with Pulumi's YAML language host", () => {
  useTools("pulumi-language-yaml");
  const project = new TempDir(createTempDir());

  function runPulumi(...args: string[]): Promise<string> {
    const env = { ...process.env, ...buildEngineEnv(project.path) };
    return runForOutput("pulumi", args, { cwd: project.path, env, seconds: 900 });
  }

  before(async () => {
    useInstalledEngine();
    const { reference, version } = await getTestImage();
    const program = readFileSync(join(projectRoot, "examples/yaml/Pulumi.yaml"), "utf8")
      .replace(": ../..", `: ${projectRoot}`)
      .replace(/reference: .*/, `reference: ${reference}`)
      .replace(/version: .*/, `version: ${version}\n      namespace: ${namespace}`);
    project.write("Pulumi.yaml", program);
    // The test bed's stubs of the random and tls providers load their SDKs from the project.
    symlinkSync(join(projectRoot, "node_modules"), join(project.path, "node_modules"));
    await runPulumi("stack", "init", "test");
  });
  after(() => removeNamespace(namespace));

  it("deploys a front-end whose outputs log in, and then has no changes", async () => {
    await runPulumi("up", "--yes");
    expect(await runPulumi("stack", "output")).to.match(/oneadminPassword +\[secret\]/);
    const outputs = JSON.parse(await runPulumi("stack", "output", "--json", "--show-secrets")) as {
      endpoints: { xmlrpc: string };
      oneadminPassword: string;
    };
    const address = new URL(outputs.endpoints.xmlrpc).hostname;
    const access = {
      address,
      password: outputs.oneadminPassword,
      caCertificate: await readCaCertificate(namespace),
    };
    expect(await callAsOneadmin(access, "user.info", 0)).to.contain("oneadmin");
    await runPulumi("preview", "--expect-no-changes");
  });
});
