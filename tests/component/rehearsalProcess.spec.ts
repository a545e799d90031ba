import { expect } from "chai";
import { rehearse } from "../../cli/lib/evaluate/evaluate";
import { RehearsalProject } from "../support/rehearsalProject";

// What a program declares, and what is refused, is proven in rehearsal.spec.ts, without a process for each.
describe("a rehearsal in a process of its own", () => {
  let project: RehearsalProject;

  function write(files: Readonly<Record<string, string>>): void {
    project = new RehearsalProject(files);
  }

  it("writes manifests, and prints one JSON document and nothing else", async () => {
    const program = `const k8s = require("@pulumi/kubernetes"); console.log("hello");
      module.exports = async () => {
        new k8s.core.v1.ConfigMap("a", { metadata: { name: "a" } });
        setTimeout(() => process.exit(0), 200);
        return { b: "c" };
      };`;
    write({ "index.js": program });
    const { code, stdout, stderr } = await project.rehearse("--json");
    expect(code, stderr).to.equal(0);
    expect(stderr).to.equal("hello\n");
    expect(JSON.parse(stdout)).to.deep.include({ project: "sample", stack: "dev" });
    expect(project.manifests()).to.have.all.keys("40-configmap-a.yaml");
  });

  it("fails with all that an ES module throws", async () => {
    const program = `import "@pulumi/pulumi"; throw new Error("2 problems:\\n  - a at b\\n  - c");`;
    write({ "index.js": program, "package.json": '{ "type": "module" }' });
    const failure: unknown = await rehearse({ cwd: project.folder }).catch(String);
    expect(failure).to.equal("Failure: 2 problems:\n  - a at b\n  - c");
  });

  it("serves the monitor to TypeScript, which Pulumi's own runner compiles", async () => {
    const program = `import * as pulumi from "@pulumi/pulumi";\nexport const a: unknown = pulumi.output("b");\n`;
    write({ "index.ts": program });
    const { outputs } = await rehearse({ cwd: project.folder });
    expect(outputs).to.deep.equal({ a: "b" });
  });
});
