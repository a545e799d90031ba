import { readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { sdkMismatch } from "../../../../cli/lib/evaluate/monitor/sdk";
import { getArray, getObjects, tryParseJson } from "../../../../cli/lib/util/json";
import { UserProject } from "../../../support/cli/userProject";
import {
  clusterSwitchProgram,
  type UserProgram,
  userPrograms,
} from "../../../support/engine/userPrograms";
import { projectRoot } from "../../../support/projectFiles";
import { minimal } from "../../../support/scenarios";
import { runCommand, runForOutput } from "../../../support/util/runCommand";
import { createTempDir } from "../../../support/util/tempDir";

interface PackageFile {
  peerDependencies: Record<string, string>;
}

const { peerDependencies } = JSON.parse(
  readFileSync(join(projectRoot, "package.json"), "utf8"),
) as PackageFile;
const range = peerDependencies["@pulumi/pulumi"] ?? "";

// The program exercises the parts of offline evaluation that rely on SDK internals.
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

for (const version of [range.replace("^", ""), "latest"]) {
  describe(`offline evaluation with @pulumi/pulumi@${version}`, function () {
    this.timeout(600_000);
    let modules: string;

    before(async () => {
      const cwd = createTempDir();
      const pack = ["pack", "--silent", "--ignore-scripts", "--pack-destination", cwd];
      await runForOutput("npm", pack, { cwd: projectRoot, seconds: 240 });
      const packages = [
        ...readdirSync(cwd).map((name) => `./${name}`),
        `@pulumi/pulumi@${version}`,
        "typescript@6",
      ];
      const install = [
        "install",
        "--prefix=.",
        "--ignore-scripts",
        "--no-audit",
        "--no-fund",
        ...packages,
      ];
      await runForOutput("npm", install, { cwd, seconds: 480 });
      modules = join(cwd, "node_modules");
    });

    function createProject(files: Readonly<Record<string, string>>): UserProject {
      const project = new UserProject(files);
      rmSync(project.resolve("node_modules"));
      symlinkSync(modules, project.resolve("node_modules"));
      return project;
    }

    /** Runs the installed package's `diff` on a program whose COLOR changes. */
    async function runDiff({ files }: UserProgram) {
      const project = createProject({
        ".gitignore": "node_modules\n",
        "package.json": '{ "main": "index.ts" }',
        "tsconfig.json": JSON.stringify({
          compilerOptions: { target: "ES2025", module: "nodenext" },
        }),
        "site.json": JSON.stringify({ args: { ...minimal, namespace: "one" }, kubeconfig: "{}" }),
      });
      for (const color of ["blue", "green"]) {
        for (const [name, text] of Object.entries(files)) {
          project.write(name, text.replaceAll("COLOR", color));
        }
        project.commit();
      }
      const command = [
        "--no-install",
        "opennebula-kubernetes",
        "diff",
        "--base",
        "HEAD^1",
        "--format=json",
      ];
      const { code, stdout, stderr } = await runCommand("npx", command, {
        cwd: project.path,
        seconds: 240,
      });
      expect(code, stdout + stderr).to.be.oneOf([3, 4]);
      const [plan] = getObjects(tryParseJson(stdout), "stacks");
      expect(getArray(plan, "uncompared", "caveats")).not.to.include(sdkMismatch);
      return {
        code,
        unknown: getObjects(plan, "uncompared", "inputs").map((entry) => entry["input"]),
      };
    }

    for (const [title, program] of Object.entries(userPrograms)) {
      it(`finds the change in a program with ${title}`, async () => {
        expect((await runDiff(program)).unknown).to.deep.equal(program.unknown ?? []);
      });
    }

    it("finds a switch to another stack's cluster", async () => {
      expect((await runDiff(clusterSwitchProgram)).code).to.equal(4);
    });

    for (const [form, files] of Object.entries(forms)) {
      it(`renders ${form} without revealing secrets`, async () => {
        const project = createProject(files);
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
