import { expect } from "chai";
import { renderProgram, UserProject } from "../../../support/cli/userProject";

const esModule = {
  "package.json": '{ "type": "module" }',
  "index.ts": `import pulumi from "@pulumi/pulumi";\nexport const a: unknown = pulumi.output("b");\n`,
};

function buildProject(runtime: string): Record<string, string> {
  return { ...esModule, "Pulumi.yaml": `name: sample\nruntime: ${runtime}\nmain: index.ts\n` };
}

describe("offline evaluation of a TypeScript ES module", () => {
  const withLoader = buildProject("{ name: nodejs, options: { nodeargs: '--import=tsx' } }");

  it("uses the project's loader, as `pulumi up` does", async () => {
    const { stdout, stderr } = await renderProgram(withLoader);
    expect(stdout, stderr).to.contain("  a: b\n");
    const explicit = await renderProgram(withLoader, "--program", "index.ts");
    expect([explicit.stderr, explicit.manifests]).to.deep.equal(["", {}]);
  });

  it("suggests a loader if Node.js can't run TypeScript", async () => {
    const env = process.features.typescript
      ? { NODE_OPTIONS: "--no-experimental-strip-types" }
      : {};
    const project = new UserProject(buildProject("nodejs"));
    const { code, stderr } = await project.runCli("manifests", [], env);
    expect(stderr).to.contain("runtime.options.nodeargs: --import=tsx");
    expect(code).to.equal(1);
  });
});

describe("offline evaluation of a broken program", () => {
  const waiting = `const k8s = require("@pulumi/kubernetes");
    new k8s.core.v1.ConfigMap("a", { data: { b: new Promise(() => {}) } });`;
  const cases: Readonly<
    Record<string, readonly [files: Record<string, string>, expected: string]>
  > = {
    "never finishes": [
      { "index.js": waiting },
      '"a" [kubernetes:core/v1:ConfigMap] was waiting for',
    ],
    "requires a missing module": [
      { "index.js": `require("no-such-module")` },
      "Cannot find module 'no-such-module'\n",
    ],
    "doesn't exist": [{}, "failed to locate the entry point"],
  };
  for (const [title, [files, expected]] of Object.entries(cases)) {
    it(`reports, without a stack trace, that the program ${title}`, async () => {
      const { code, stderr } = await renderProgram(files);
      expect(stderr)
        .to.contain(expected)
        .and.not.to.match(/^ +at /m);
      expect(code).to.equal(1);
    });
  }
});
