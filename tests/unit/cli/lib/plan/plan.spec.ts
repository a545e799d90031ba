import { expect } from "chai";
import { computePlan, getVerdict } from "../../../../../cli/lib/plan/plan";
import { planOf, quietPlan, roleStep, texts } from "../../../../support/plans";
import { declared, frontEnd, objectIn, sideOf } from "../../../../support/sides";

describe("computePlan", () => {
  it("is empty if nothing changes", () => {
    expect(computePlan(sideOf(frontEnd), sideOf(frontEnd))).to.deep.equal(quietPlan);
  });

  it("has a section per front-end and one for other resources, with destructive items first", () => {
    const before = sideOf(frontEnd, objectIn("Role"), objectIn("Service"));
    const role = objectIn("Role", { rules: "b" });
    const after = sideOf(frontEnd, role, declared("a:b:C::other"));
    const { sections } = computePlan(before, after);
    expect(sections.map(({ frontEnd }) => frontEnd)).to.deep.equal(["one", undefined]);
    expect(texts({ sections })).to.deep.equal([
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
    const plan = computePlan(sideOf({ ...frontEnd, inputs }, ...parts), sideOf());
    const items = plan.sections.flatMap((section) => section.items);
    expect(items.map((item) => [item.code, item.destructive])).to.deep.equal([
      ["FrontEndDeleted", true],
    ]);
    expect(items[0]?.text).to.contain("Front-end one is deleted. VMs keep running");
  });

  it("removes duplicate items", () => {
    const inputs = { kind: "Namespace", metadata: { name: "n" } };
    const patch = (name: string) => declared(`kubernetes:core/v1:NamespacePatch::${name}`, inputs);
    const { sections } = computePlan(sideOf(patch("a"), patch("b")), sideOf());
    expect(sections[0]?.items).to.have.lengthOf(1);
  });

  it("reports a changed ciphertext as an unknown value", () => {
    const snapshotWith = (mark: string) => ({ ...sideOf(), encrypted: { "cloud:x": mark } });
    const item = computePlan(snapshotWith("a"), snapshotWith("b")).sections[0]?.items[0];
    expect(item?.code).to.equal("UnknownValue");
    expect(item?.text).to.contain("cloud:x");
  });

  it("has the verdict of its most severe item, including the preview's items", () => {
    expect(getVerdict([quietPlan])).to.equal("nothing");
    expect(getVerdict([quietPlan, planOf("a")])).to.equal("changes");
    expect(getVerdict([{ ...quietPlan, steps: [roleStep("a", "b")] }])).to.equal("changes");
    expect(getVerdict([planOf("!a"), quietPlan])).to.equal("grave");
    const engine = { sections: planOf("!a").sections, steps: [], disagreements: [] };
    expect(getVerdict([{ ...quietPlan, engine }])).to.equal("grave");
    expect(getVerdict([{ ...quietPlan, engine: { missing: "x" } }])).to.equal("nothing");
  });
});
