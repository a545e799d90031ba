import { cpSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { readCaCertificate, readLoadBalancerIp } from "../../../support/engine/planEffects";
import { findInstallCommand } from "../../../support/engine/releaseRepository";
import { getTestImage } from "../../../support/image/testImage";
import { removeNamespace } from "../../../support/kubernetes/kubectl";
import { useTools } from "../../../support/mocha/tools";
import { createTempDir, TempDir } from "../../../support/util/tempDir";
import { createShell, getClone } from "./clone";

const languages = [
  {
    runtime: "go",
    tool: "go",
    program: "main.go",
    compile: "go mod tidy && go vet .",
  },
  {
    runtime: "java",
    tool: "mvn",
    program: "src/main/java/one/App.java",
    compile: "mvn --quiet compile",
  },
];

for (const { runtime, tool, program, compile } of languages) {
  describe(`examples/${runtime}, with Pulumi's language host`, function () {
    this.timeout(1_200_000);
    useTools("git", tool, `pulumi-language-${runtime}`);
    const project = new TempDir(createTempDir());
    const name = `in-${runtime}`;
    let type: (commands: string) => Promise<string>;

    before(async () => {
      const clone = await getClone();
      type = await createShell(project.path);
      cpSync(join(clone, "examples", runtime), project.path, { recursive: true });
      const { reference, version } = await getTestImage();
      const text = readFileSync(project.resolve(program), "utf8")
        .replace(/registry\.example\.net[^"]+/, reference)
        .replace('"7.4.0"', `"${version}"`)
        .replace('"one"', `"${name}"`);
      project.write(program, text);
      project.write("Pulumi.yaml", `name: ${name}\nruntime: ${runtime}\n`);
      symlinkSync(clone, project.resolve("opennebula-kubernetes"));
      // The test bed's stubs of the random and tls providers load their SDKs from the project.
      symlinkSync(join(clone, "node_modules"), project.resolve("node_modules"));
    });
    after(() => removeNamespace(name));

    it("compiles with the SDK that `pulumi package add` generates", async () => {
      await type(`${findInstallCommand("pulumi package add ./")}\n${compile}`);
    });

    it("deploys a front-end whose outputs log in, and then has no changes", async () => {
      await type("pulumi stack init test && pulumi up --yes");
      const address = await readLoadBalancerIp(name);
      expect(await type("pulumi stack output --json")).to.contain(`https://${address}:2633/RPC2`);
      const password = (await type("pulumi stack output --show-secrets oneadminPassword")).trim();
      expect(
        await callAsOneadmin(
          { address, password, caCertificate: await readCaCertificate(name) },
          "user.info",
          0,
        ),
      ).to.contain("oneadmin");
      await type("pulumi preview --expect-no-changes");
    });
  });
}
