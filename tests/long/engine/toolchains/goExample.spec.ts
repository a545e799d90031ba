import { cpSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "chai";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { buildEngineEnv, useInstalledEngine } from "../../../support/engine/engineProject";
import { findInstallCommand } from "../../../support/engine/releaseRepository";
import { getTestImage } from "../../../support/image/testImage";
import { removeNamespace } from "../../../support/kubernetes/kubectl";
import { useTools } from "../../../support/mocha/tools";
import { runForOutput } from "../../../support/util/runCommand";
import { TempDir } from "../../../support/util/tempDir";
import { createPulumiHome, getClone, newestNode, prependNewestNode } from "./clone";

const namespace = "go-example";

describe("the Go example, with Pulumi's Go language host", function () {
  this.timeout(1_200_000);
  useTools("git", "go", "pulumi-language-go", newestNode);
  const project = new TempDir();
  let env: NodeJS.ProcessEnv;

  const type = (commands: string) =>
    runForOutput("bash", ["-ec", commands], { cwd: project.path, env, seconds: 1100 });

  before(async () => {
    useInstalledEngine();
    const clone = await getClone();
    project.path = dirname(clone);
    env = {
      ...process.env,
      ...buildEngineEnv(project.path),
      PATH: prependNewestNode(),
      PULUMI_HOME: createPulumiHome(clone),
    };
    cpSync(join(clone, "examples/go"), project.path, { recursive: true });
    const { reference, version } = await getTestImage();
    const program = readFileSync(project.resolve("main.go"), "utf8")
      .replace(/registry\.example\.net[^"]+/, reference)
      .replace(/Version: .*/, `Version: "${version}",\nNamespace: pulumi.String("${namespace}"),`);
    project.write("main.go", program);
    project.write("Pulumi.yaml", "name: one-in-go\nruntime: go\n");
    // The test bed's stubs of the random and tls providers load their SDKs from the project.
    symlinkSync(join(clone, "node_modules"), project.resolve("node_modules"));
  });
  after(() => removeNamespace(namespace));

  it("compiles with the SDK that `pulumi package add` generates", async () => {
    await type(`${findInstallCommand("pulumi package add ./")}\ngo mod tidy\ngo vet .`);
  });

  it("deploys a front-end whose outputs log in, and then has no changes", async () => {
    await type("pulumi stack init test && pulumi up --yes");
    const outputs = JSON.parse(await type("pulumi stack output --json --show-secrets")) as {
      endpoints: { xmlrpc: string };
      oneadminPassword: string;
    };
    const access = {
      address: new URL(outputs.endpoints.xmlrpc).hostname,
      password: outputs.oneadminPassword,
    };
    expect(await callAsOneadmin(access, "user.info", 0)).to.contain("oneadmin");
    await type("pulumi preview --expect-no-changes");
  });
});
