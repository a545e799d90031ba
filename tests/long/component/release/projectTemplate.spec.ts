import { readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import { projectRoot } from "../../../support/projectFiles";
import { runCommand } from "../../../support/util/runCommand";
import { TempDir, createTempDir } from "../../../support/util/tempDir";

const templateDir = join(projectRoot, "examples", "template");
const readTemplateFile = (name: string): string => readFileSync(join(templateDir, name), "utf8");

interface Template {
  readonly template: { readonly config: Readonly<Record<string, object>> };
}

interface Manifest {
  readonly version: string;
  readonly dependencies: Readonly<Record<string, string>>;
}

describe("the `pulumi new` template", () => {
  it("prompts for every required key, and depends on this package version", () => {
    const { template } = load(readTemplateFile("Pulumi.yaml")) as Template;
    const required = [...readTemplateFile("index.ts").matchAll(/\.require\("([^"]+)"\)/g)];
    expect(Object.keys(template.config)).to.deep.equal(required.map(([, key]) => key));
    const { dependencies } = JSON.parse(readTemplateFile("package.json")) as Manifest;
    const packageJson = readFileSync(join(projectRoot, "package.json"), "utf8");
    const { version } = JSON.parse(packageJson) as Manifest;
    expect(dependencies["opennebula-kubernetes"]).to.equal(`^${version}`);
  });

  it("produces a project that evaluates without errors", async () => {
    const project = new TempDir(createTempDir());
    for (const name of readdirSync(templateDir)) {
      const text = readTemplateFile(name)
        .replace("${PROJECT}", "cloud")
        .replace("${DESCRIPTION}", "mine");
      project.write(name, text);
    }
    project.write("Pulumi.dev.yaml", "config: { cloud:registry: registry.example.net/cloud }\n");
    project.write("node_modules/.keep");
    const modules = join(projectRoot, "node_modules");
    symlinkSync(projectRoot, project.resolve("node_modules", "opennebula-kubernetes"));
    for (const name of ["@pulumi", "typescript"]) {
      symlinkSync(join(modules, name), project.resolve("node_modules", name));
    }
    const cli = join(projectRoot, "bin", "cli", "main.js");
    const { code, stdout, stderr } = await runCommand(
      process.execPath,
      [cli, "manifests", "--verbose"],
      {
        cwd: project.path,
      },
    );
    expect(code, stderr).to.equal(0);
    expect(stdout).to.contain("registry.example.net/cloud/opennebula:7.4.0");
  });
});
