import { expect } from "chai";
import { projectRoot } from "../../support/projectFiles";
import { evaluateInProcess } from "../../support/pulumi/evaluateInProcess";

async function listProtectedResources(stack: string): Promise<string[]> {
  const program = "stack/index.ts";
  const { resources } = await evaluateInProcess({ cwd: projectRoot, program, stack });
  expect(resources).not.to.be.empty;
  return resources.filter(({ lifecycle }) => lifecycle?.isProtected).map(({ name }) => name);
}

describe("the stack configuration key `protect`", () => {
  it("protects the front-end of the production sample", async () => {
    expect(await listProtectedResources("cloud")).to.include("one");
  });

  it("is off in a stack that omits it", async () => {
    expect(await listProtectedResources("hypervisors")).to.deep.equal([]);
  });
});
