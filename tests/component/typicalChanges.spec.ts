import { expect } from "chai";
import type { StackSnapshot } from "../../cli/lib/plan/compare/snapshot";
import { computePlan } from "../../cli/lib/plan/plan";
import { expectTexts, texts } from "../support/plans";
import {
  expectCompletePlan,
  furtherChanges,
  snapshotWith,
  typicalChanges,
  typicalMoves,
} from "../support/typicalChanges";

describe("the plan in words", () => {
  let base: StackSnapshot;
  const sides: StackSnapshot[] = [];

  before(async () => {
    base = await snapshotWith({});
  });

  for (const { title, args = {}, place, plan } of [
    ...typicalChanges.map((change) => ({ ...change, place: {} })),
    ...typicalMoves,
  ]) {
    it(`is true of ${title}`, async () => {
      const side = await snapshotWith(args, place);
      if (Object.keys(place).length === 0) sides.push(side);
      expectTexts(computePlan(base, side), plan);
    });
  }

  // The long tests take every pair.
  it("says each restart and names each argument, whatever follows on what", () => {
    for (const [place, after] of sides.entries()) {
      expectCompletePlan(sides.at(place - 1) ?? base, after);
      expectCompletePlan(sides.at(place - 7) ?? base, after);
    }
  });

  it("names only what restarts the pods as the cause of a restart", async () => {
    const calm = [...typicalChanges, ...furtherChanges].filter(
      ({ plan, ...change }) =>
        !("from" in change) && plan.length > 0 && plan.every((text) => !/restarts |!/.test(text)),
    );
    expect(calm).to.have.length.above(8);
    for (const { title, args } of calm) {
      const plan = computePlan(base, await snapshotWith({ ...args, timeZone: "Europe/Berlin" }));
      expect(texts(plan).join("\n"), title).to.contain("restarts because `timeZone` changes: ");
    }
  });

  for (const { title, from, args, plan } of furtherChanges) {
    it(`is true of ${title}`, async () => {
      const former = from === undefined ? base : await snapshotWith(from);
      expectTexts(computePlan(former, await snapshotWith(args)), plan);
    });
  }

  it("names no setting that an update hadn't brought to the pod before it failed", async () => {
    const failed = { ...base, open: { one: ["database.host", "image.reference", "labels.team"] } };
    const plan = computePlan(failed, await snapshotWith({ timeZone: "Europe/Berlin" }));
    expect(texts(plan).join("\n")).to.contain("restarts because `timeZone` changes: ");
  });

  it("names the Job that waits for the pods to have another password", async () => {
    const side = await snapshotWith({ credentials: { oneadminPassword: "correct-horse-battery" } });
    const replaced = computePlan(base, side).steps.filter(({ replacedBy }) => replacedBy.length);
    expect(replaced.map(({ kind, name }) => `${kind} ${name}`)).to.have.members([
      "Job one-hypervisors",
      "Job one-start",
      "Secret one-credentials",
    ]);
  });
});
