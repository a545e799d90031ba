import { readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { UserProject } from "../../../support/cli/userProject";
import { projectRoot } from "../../../support/projectFiles";
import { runCommand } from "../../../support/util/runCommand";
import { createTempDir } from "../../../support/util/tempDir";

interface PackageFile {
  peerDependencies: Record<string, string>;
}

const { peerDependencies } = JSON.parse(
  readFileSync(join(projectRoot, "package.json"), "utf8"),
) as PackageFile;
const range = peerDependencies["@pulumi/pulumi"] ?? "";

// The program exercises the parts of offline evaluation that rely on SDK internals. It avoids the provider SDKs, each
// of which would bring its own copy of @pulumi/pulumi.
const buildProgram = (load: string, publish: string): string => `${load}
class ConfigMap extends pulumi.CustomResource {
  constructor(name, args, opts) {
    super("kubernetes:core/v1:ConfigMap", name, { apiVersion: "v1", kind: "ConfigMap", ...args }, opts);
  }
}
class Front extends pulumi.ComponentResource {
  constructor(name) {
    super("sample:index:Front", name);
    const data = { open: pulumi.output("seen"), hidden: pulumi.secret("canary-secret") };
    new ConfigMap("settings", { metadata: { name: "settings" }, data }, { parent: this });
    this.registerOutputs({});
  }
}
new Front("one");
new ConfigMap("found", {}, { id: "there/found" });
pulumi.runtime.invoke("sample:index:ask", {});
pulumi.log.warn("mind the gap");
${publish}
`;
const forms = {
  "a CommonJS module": {
    "index.js": buildProgram(
      'const pulumi = require("@pulumi/pulumi");',
      'exports.greeting = "yes";',
    ),
  },
  "an ES module": {
    "index.js": buildProgram(
      'import * as pulumi from "@pulumi/pulumi";',
      'export const greeting = "yes";',
    ),
    "package.json": '{ "type": "module" }',
  },
  // Pulumi's runner compiles TypeScript, and connects to the mock monitor over gRPC.
  TypeScript: {
    "index.ts": `// @ts-nocheck\n${buildProgram('import * as pulumi from "@pulumi/pulumi";', 'export const greeting: string = "yes";')}`,
  },
};

// "latest" is the installed version, which all other tests use.
for (const version of [range.replace("^", ""), "latest"]) {
  describe(`offline evaluation with @pulumi/pulumi@${version}`, function () {
    this.timeout(300_000);
    let modules = join(projectRoot, "node_modules");

    before(async () => {
      if (version === "latest") return;
      const cwd = createTempDir();
      const packages = [`@pulumi/pulumi@${version}`, "typescript@5"];
      const install = ["install", "--no-audit", "--no-fund", ...packages];
      const { code, stderr } = await runCommand("npm", install, { cwd, seconds: 240 });
      expect(code, stderr).to.equal(0);
      modules = join(cwd, "node_modules");
    });

    for (const [form, files] of Object.entries(forms)) {
      it(`renders ${form} without revealing secrets`, async () => {
        const project = new UserProject(files);
        rmSync(project.resolve("node_modules"));
        symlinkSync(modules, project.resolve("node_modules"));
        const { code, stdout, stderr } = await project.render();
        expect(code, stderr).to.equal(0);
        expect(stdout).to.contain("greeting: yes").and.not.to.contain("ConfigMap found");
        expect(stdout + stderr).to.contain("mind the gap");
        const text = JSON.stringify(project.readManifests());
        expect(text).to.contain("seen").and.to.contain("placeholder-for-settings-hidden");
        expect(text + stdout).not.to.contain("canary");
      });
    }
  });
}
