import { expect } from "chai";
import { BlockedPodTimer } from "../../../../../cli/lib/kubernetes/blockedPodTimer";

const unschedulable = "unschedulable: insufficient memory";

describe("BlockedPodTimer", () => {
  it("stays silent at first, reports each blocker once, and expires", () => {
    const reported: string[] = [];
    const timer = new BlockedPodTimer((text) => void reported.push(text), { quietSeconds: 5 });
    const checkAt = (...times: number[]) =>
      times.map((now) => timer.hasExpired(unschedulable, now));
    expect([checkAt(0, 4), reported]).to.deep.equal([[false, false], []]);
    expect(checkAt(6, 7, 299, 300)).to.deep.equal([false, false, false, true]);
    expect(reported).to.deep.equal([unschedulable]);
  });

  it("starts over when the blocker disappears", () => {
    const timer = new BlockedPodTimer(() => undefined, { quietSeconds: 0, timeoutSeconds: 60 });
    timer.hasExpired(unschedulable, 0);
    timer.hasExpired(undefined, 50);
    expect([100, 159, 160].map((now) => timer.hasExpired(unschedulable, now))).to.deep.equal([
      false,
      false,
      true,
    ]);
  });
});
