import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../../support/projectFiles";
import { evaluateFunction } from "../../support/pulumi/evaluateInProcess";

const sample = readFileSync(join(projectRoot, "Pulumi.cloud.yaml"), "utf8");

async function listProtectedResources(stackFile: string): Promise<string[]> {
  const files = {
    "Pulumi.yaml": "name: opennebula-kubernetes\nruntime: nodejs\n",
    "Pulumi.dev.yaml": stackFile,
  };
  const program = join(projectRoot, "stack/index.ts");
  const { resources } = await evaluateFunction(undefined, files, { program });
  expect(resources).not.to.be.empty;
  return resources.filter(({ lifecycle }) => lifecycle?.isProtected).map(({ name }) => name);
}

describe("the stack configuration key `protect`", () => {
  it("is off in the production sample, which users' scripts may destroy", async () => {
    expect(await listProtectedResources(sample)).to.deep.equal([]);
  });

  it("protects the front-end once it is uncommented", async () => {
    const uncommented = sample.replace(/# (?=opennebula-kubernetes:protect)/, "");
    expect(await listProtectedResources(uncommented)).to.include("one");
  });
});
