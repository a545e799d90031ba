import { expect } from "chai";
import type { StackSnapshot } from "../../cli/lib/plan/compare/snapshot";
import { computePlan } from "../../cli/lib/plan/plan";
import { sideInProcess } from "../support/inProcess";
import { stepNames, texts } from "../support/plans";
import { lifecycleProgram, replacements } from "../support/replacements";

const plainProgram = `
const { core } = require("@pulumi/kubernetes");
new core.v1.ServiceAccount("one", { metadata: { name: "one" } });
`;

describe("the plan for what a program says of replacements", () => {
  let deployed: StackSnapshot;

  const sideWith = (text: string, folder = "files"): Promise<StackSnapshot> =>
    sideInProcess(lifecycleProgram, { "cloud:args": { text, cwd: folder } });

  before(async () => {
    deployed = await sideWith("a");
  });

  it("names what is replaced, and what isn't, and why", async () => {
    const plan = computePlan(deployed, await sideWith("b"));
    expect(stepNames(plan)).to.deep.equal([...replacements.lifecycle].sort());
    expect(texts(plan)).to.include.members([
      "!Provider cluster is replaced (activeCluster).",
      "!Deployment any is replaced (replaceOnChanges spec.template.spec.containers[*].image).",
      "!Role companion is replaced (replaceWith Deployment field, which is replaced).",
      "!Role guest is replaced (deletedWith Deployment field, which is replaced).",
      "ConfigMap triggered is replaced (replacementTrigger).",
      "ConfigMap kept is replaced (data.text), and the former one stays.",
      "The stack no longer manages Role gone, which stays in the cluster.",
    ]);
  });

  it("says of a provider that leads elsewhere what is made there", async () => {
    const plan = computePlan(deployed, await sideWith("a", "others"));
    expect(stepNames(plan)).to.deep.equal([...replacements.moved].sort());
    expect(texts(plan)).to.include.members([
      "!Provider files is replaced (renderYamlToDirectory).",
      "!Role rooted is replaced (its provider files differs in renderYamlToDirectory).",
    ]);
  });

  it("is empty where nothing changes", async () => {
    expect(computePlan(deployed, await sideWith("a")).steps).to.deep.equal([]);
  });

  it("takes the settings of the provider that nobody declares from the stack's file", async () => {
    const sideFor = (folder: string): Promise<StackSnapshot> =>
      sideInProcess(plainProgram, { "kubernetes:renderYamlToDirectory": folder });
    const plan = computePlan(await sideFor("files"), await sideFor("others"));
    expect(texts(plan)).to.deep.equal([
      "!ServiceAccount one is replaced (its provider default differs in renderYamlToDirectory).",
    ]);
  });
});
