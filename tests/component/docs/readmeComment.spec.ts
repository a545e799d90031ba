import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { transformSync } from "esbuild";
import { DiffProject } from "../../support/cli/diffProject";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { readReadmeProgram } from "../../support/util/manualExamples";

describe("the README's pull request comment", () => {
  useTools("git");

  it("is what `diff` writes when the program's hostname changes", async () => {
    const project = new DiffProject();
    const writeProgram = (program: string): void => {
      const source = program.replace('"opennebula-kubernetes"', JSON.stringify(projectRoot));
      project.write("index.js", transformSync(source, { loader: "ts", format: "cjs" }).code);
    };
    project.write("Pulumi.dev.yaml", "config:\n  cloud:registry: registry.example.net/cloud\n");
    writeProgram(readReadmeProgram());
    project.commit();
    writeProgram(readReadmeProgram('hostname: "cloud.example.net",'));

    const { stdout, stderr } = await project.runDiff({}, "--base", "main", "--format", "markdown");
    const [quote = ""] =
      /(^>.*\n)+/m.exec(readFileSync(join(projectRoot, "README.md"), "utf8")) ?? [];
    expect(quote).to.contain("`hostname`");
    expect(stdout, stderr).to.contain(quote.replaceAll(/^> ?/gm, ""));
  });
});
