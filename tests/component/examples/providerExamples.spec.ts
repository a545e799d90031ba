import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { evaluateInProcess } from "../../support/pulumi/evaluateInProcess";
import { runForOutput } from "../../support/util/runCommand";
import { createTempDir } from "../../support/util/tempDir";

const examples = ["managed-services", "provider-hosts", "explicit-provider"];
const cloudSdk = "@pulumi/digitalocean";

describe("the examples that use other providers", () => {
  useTools("tar");
  const root = createTempDir();

  // The cloud SDK is no dependency of this package: Pulumi would download its plugin for every stack in a clone.
  before(async () => {
    const modules = join(root, "node_modules");
    mkdirSync(join(modules, cloudSdk), { recursive: true });
    symlinkSync(projectRoot, join(modules, "opennebula-kubernetes"));
    for (const name of ["@types", "@pulumi/pulumi", "@pulumi/kubernetes", "@pulumi/tls"]) {
      symlinkSync(join(projectRoot, "node_modules", name), join(modules, name));
    }
    for (const name of examples) {
      cpSync(join(projectRoot, "examples", name), join(root, name), { recursive: true });
    }
    const { dependencies } = JSON.parse(
      readFileSync(join(root, "managed-services", "package.json"), "utf8"),
    ) as { dependencies: Record<string, string> };
    const pack = ["pack", "--silent", "--prefer-offline", `${cloudSdk}@${dependencies[cloudSdk]}`];
    const archive = (await runForOutput("npm", pack, { cwd: root, seconds: 150 })).trim();
    const unpack = ["xzf", archive, "--strip-components=1", "-C", join(modules, cloudSdk)];
    await runForOutput("tar", unpack, { cwd: root });
  });

  it("type-check against the providers' SDKs", async () => {
    const config = { extends: "./managed-services/tsconfig.json", include: examples };
    writeFileSync(join(root, "tsconfig.json"), JSON.stringify(config));
    const compiler = join(projectRoot, "node_modules/typescript-native/lib/tsc.js");
    const args = [compiler, "--noEmit", "-p", root];
    expect(await runForOutput(process.execPath, args, { seconds: 170 })).to.equal("");
  });

  for (const [name, expected] of Object.entries({
    "managed-services": ["one-database-login", "one-database-check", "one-backup"],
    "provider-hosts": ["one-hypervisors"],
    "explicit-provider": ["one-fireedge"],
  })) {
    it(`evaluate offline: ${name}`, async () => {
      const { resources } = await evaluateInProcess({ cwd: join(root, name), stack: "dev" });
      expect(resources.map((resource) => resource.name)).to.include.members(["one", ...expected]);
    });
  }
});
