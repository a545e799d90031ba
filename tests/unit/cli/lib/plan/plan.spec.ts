import { expect } from "chai";
import { planBetween, verdictOf } from "../../../../../cli/lib/plan/plan";
import { planOf, quietPlan, roleStep, texts } from "../../../../support/plans";
import { declared, frontEnd, objectIn, sideOf } from "../../../../support/sides";

describe("the plan of a stack", () => {
  it("is empty where nothing changes", () => {
    expect(planBetween(sideOf(frontEnd), sideOf(frontEnd))).to.deep.equal(quietPlan);
  });

  it("has a chapter for each front-end, and one for the rest, the gravest sentence first", () => {
    const before = sideOf(frontEnd, objectIn("Role"), objectIn("Service"));
    const role = objectIn("Role", { rules: "b" });
    const after = sideOf(frontEnd, role, declared("a:b:C::other"));
    const { chapters } = planBetween(before, after);
    expect(chapters.map(({ frontEnd }) => frontEnd)).to.deep.equal(["one", undefined]);
    expect(texts({ chapters })).to.deep.equal([
      "!The Service one is deleted, and its address with it.",
      "Role one changes in place (rules).",
      "C other is created.",
    ]);
  });

  it("says of a front-end that is deleted what becomes of it, and nothing of its parts", () => {
    const inputs = { recovery: {}, backup: {}, hypervisors: [{ name: "kvm1" }] };
    const parts = ["Deployment one-recovery", "CronJob one-backup", "Service one"].map((part) => {
      const [kind = "", name] = part.split(" ");
      return objectIn(kind, {}, name);
    });
    const said = texts(planBetween(sideOf({ ...frontEnd, inputs }, ...parts), sideOf()));
    expect(said).to.have.lengthOf(1);
    expect(said[0]).to.match(/^!The front-end one is deleted\. Virtual machines go on/);
  });

  it("says the same thing once", () => {
    const inputs = { kind: "Namespace", metadata: { name: "n" } };
    const patch = (name: string) => declared(`kubernetes:core/v1:NamespacePatch::${name}`, inputs);
    const { chapters } = planBetween(sideOf(patch("a"), patch("b")), sideOf());
    expect(chapters[0]?.sentences).to.have.lengthOf(1);
  });

  it("says that nobody here can read an encrypted value", () => {
    const sideWith = (mark: string) => ({ ...sideOf(), encrypted: { "cloud:x": mark } });
    const [said] = texts(planBetween(sideWith("a"), sideWith("b")));
    expect(said).to.contain("The encrypted value of cloud:x differs");
  });

  it("is as grave as its worst sentence, the engine's among them", () => {
    expect(verdictOf([quietPlan])).to.equal("nothing");
    expect(verdictOf([quietPlan, planOf("a")])).to.equal("changes");
    expect(verdictOf([{ ...quietPlan, steps: [roleStep("a", "b")] }])).to.equal("changes");
    expect(verdictOf([planOf("!a"), quietPlan])).to.equal("grave");
    const engine = { chapters: planOf("!a").chapters, steps: [], disagreements: [] };
    expect(verdictOf([{ ...quietPlan, engine }])).to.equal("grave");
    expect(verdictOf([{ ...quietPlan, engine: { missing: "x" } }])).to.equal("nothing");
  });
});
