import { expect } from "chai";
import { planBetween, verdictOf } from "../../../../../cli/lib/plan/plan";
import { planOf, quietPlan, roleStep, texts } from "../../../../support/plans";
import { declared, frontEnd, objectIn, sideOf } from "../../../../support/sides";

describe("computePlan", () => {
  it("is empty if nothing changes", () => {
    expect(planBetween(sideOf(frontEnd), sideOf(frontEnd))).to.deep.equal(quietPlan);
  });

  it("has a section per front-end and one for other resources, with destructive items first", () => {
    const before = sideOf(frontEnd, objectIn("Role"), objectIn("Service"));
    const role = objectIn("Role", { rules: "b" });
    const after = sideOf(frontEnd, role, declared("a:b:C::other"));
    const { chapters } = planBetween(before, after);
    expect(chapters.map(({ frontEnd }) => frontEnd)).to.deep.equal(["one", undefined]);
    expect(texts({ chapters })).to.deep.equal([
      "!Service one is deleted, and its address is released.",
      "Role one is updated in place (rules).",
      "C other is created.",
    ]);
  });

  it("reports a deleted front-end in one item, without its objects", () => {
    const inputs = { recovery: {}, backup: {}, hypervisors: [{ name: "kvm1" }] };
    const parts = ["Deployment one-recovery", "CronJob one-backup", "Service one"].map((part) => {
      const [kind = "", name] = part.split(" ");
      return objectIn(kind, {}, name);
    });
    const plan = planBetween(sideOf({ ...frontEnd, inputs }, ...parts), sideOf());
    const items = plan.chapters.flatMap((section) => section.sentences);
    expect(items.map((item) => [item.code, item.grave])).to.deep.equal([["FrontEndDeleted", true]]);
    expect(items[0]?.text).to.contain("Front-end one is deleted. VMs keep running");
  });

  it("removes duplicate items", () => {
    const inputs = { kind: "Namespace", metadata: { name: "n" } };
    const patch = (name: string) => declared(`kubernetes:core/v1:NamespacePatch::${name}`, inputs);
    const { chapters } = planBetween(sideOf(patch("a"), patch("b")), sideOf());
    expect(chapters[0]?.sentences).to.have.lengthOf(1);
  });

  it("reports a changed ciphertext as an unknown value", () => {
    const snapshotWith = (mark: string) => ({ ...sideOf(), encrypted: { "cloud:x": mark } });
    const item = planBetween(snapshotWith("a"), snapshotWith("b")).chapters[0]?.sentences[0];
    expect(item?.code).to.equal("UnknownValue");
    expect(item?.text).to.contain("cloud:x");
  });

  it("has the verdict of its most severe item, including the preview's items", () => {
    expect(verdictOf([quietPlan])).to.equal("nothing");
    expect(verdictOf([quietPlan, planOf("a")])).to.equal("changes");
    expect(verdictOf([{ ...quietPlan, steps: [roleStep("a", "b")] }])).to.equal("changes");
    expect(verdictOf([planOf("!a"), quietPlan])).to.equal("grave");
    const engine = { chapters: planOf("!a").chapters, steps: [], disagreements: [] };
    expect(verdictOf([{ ...quietPlan, engine }])).to.equal("grave");
    expect(verdictOf([{ ...quietPlan, engine: { missing: "x" } }])).to.equal("nothing");
  });
});
