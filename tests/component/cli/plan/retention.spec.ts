import { expect } from "chai";
import { computePlan } from "../../../../cli/lib/plan/plan";
import { snapshotWith } from "../../../support/plan/typicalChanges";

const inputs: Record<string, (days?: number) => object> = {
  terminatedVmRetentionDays: (days) => ({ terminatedVmRetentionDays: days }),
  "terminatedVmRetentionDays without showback": (days) => ({
    terminatedVmRetentionDays: days,
    showback: { enabled: false },
  }),
  "vmBackup.terminatedVmRetentionDays": (days) => ({
    vmBackup: { terminatedVmRetentionDays: days },
  }),
};

async function listDestructiveCodes(before: object, after: object): Promise<string[]> {
  const plan = computePlan(await snapshotWith(before), await snapshotWith(after));
  const items = plan.sections.flatMap((section) => section.items);
  expect(items).not.to.deep.equal([]);
  return items.filter(({ destructive }) => destructive).map(({ code }) => code);
}

describe("the plan for a retention period", () => {
  for (const [input, buildArgs] of Object.entries(inputs)) {
    it(`is destructive only if ${input} is set or lowered`, async () => {
      const codes = [];
      for (const [before, after] of [
        [undefined, 90],
        [90, 30],
        [30, 90],
        [90, undefined],
      ]) {
        codes.push(await listDestructiveCodes(buildArgs(before), buildArgs(after)));
      }
      expect(codes).to.deep.equal([["HistoryDeleted"], ["HistoryDeleted"], [], []]);
    });
  }

  it("is destructive if VM backups are enabled again with a period", async () => {
    const after = { vmBackup: { terminatedVmRetentionDays: 7 } };
    expect(await listDestructiveCodes({}, after)).to.deep.equal(["HistoryDeleted"]);
  });
});
