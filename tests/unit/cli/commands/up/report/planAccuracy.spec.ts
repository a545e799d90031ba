import type { EngineEvent, OpType } from "@pulumi/pulumi/automation";
import { expect } from "chai";
import { type Plan, planOf } from "../../../../../../cli/commands/up/plan/plan";
import { Told } from "../../../../../../cli/commands/up/progress/engineEvents";
import { scoreLines, scoreOf } from "../../../../../../cli/commands/up/report/planAccuracy";
import { absenceLines, plainRestarts } from "../../../../../../cli/commands/up/report/summary";
import type { Absence } from "../../../../../../cli/lib/frontend/downtimeMonitor";
import { sentence } from "../../../../../../cli/lib/plan/planItem";
import { componentType } from "../../../../../../components/util";
import { begins } from "../../../../../support/engineEvents";
import { made } from "../../../../../support/made";

const component = { type: componentType, name: "one" };
const pods = { type: "kubernetes:apps/v1:StatefulSet", name: "one", frontEnd: "one" };
const zones = ["UTC", "CET"] as const;

function collectEvents(events: readonly EngineEvent[]): Told {
  const collector = new Told();
  events.forEach(collector.hear);
  return collector;
}

/** Returns the engine events of a time zone change. */
function buildTimeZoneChange(op: OpType, planning = false): Told {
  const [before, after] = zones.map((value) => {
    const env = [{ name: "TZ", value }];
    return {
      kind: "StatefulSet",
      spec: { template: { spec: { containers: [{ name: "oned", env }] } } },
    };
  });
  const [old, next] = zones.map((timeZone) => ({ timeZone }));
  return collectEvents([
    begins({ ...component, op: "update", planning, inputs: [old, next] }),
    begins({ ...pods, op, planning, inputs: [before, op === "same" ? before : after] }),
  ]);
}

const plan = (op: OpType = "update"): Plan =>
  planOf("sample", "dev", buildTimeZoneChange(op, true));

describe("plan accuracy", () => {
  const measure = (op: OpType, downtime: Partial<Absence> = {}): ReturnType<typeof scoreOf> =>
    scoreOf("sample", "dev", plan(), buildTimeZoneChange(op), [
      { name: "one", restarted: true, seconds: 18, ...downtime },
    ]);

  it("counts a restart that happened as planned as a match", () => {
    expect(scoreLines(measure("update"))).to.deep.equal([
      "1 of 1 planned changes matched the update.",
    ]);
  });

  it("returns the downtime of a plain restart for the next plan", () => {
    const downtimes = [{ name: "one", restarted: true, seconds: 54 }];
    expect(plainRestarts(downtimes, plan())).to.deep.equal({ one: 54 });
    expect(plainRestarts([{ name: "one", restarted: false, seconds: 0 }], plan())).to.deep.equal(
      {},
    );
  });

  it("reports the measured downtime next to the estimate and the forecast", () => {
    const downtimes = [{ name: "one", restarted: true, seconds: 18.2 }];
    expect(absenceLines(downtimes, plan(), {})).to.deep.equal([
      "The API of one was unavailable for 18 s; the plan estimated about 20 s.",
    ]);
    expect(absenceLines(downtimes, plan(), { one: 20 })[0]).to.match(
      /`twin` predicted 20 s, 10 % more\.$/,
    );
  });

  for (const [title, happened, downtime, reason] of [
    ["the pod wasn't restarted", "update", { restarted: false }, "The pod kept running."],
    ["the restart was slow", "update", { seconds: 90 }, "took 90 s instead of about 20 s."],
    ["the resource was replaced", "replace", {}, "The outcome differed for StatefulSet one."],
    ["nothing happened", "same", {}, "The outcome differed for StatefulSet one."],
  ] as const) {
    it(`reports a mismatch if ${title}`, () => {
      const { announced, wrong } = measure(happened, downtime);
      expect([announced, wrong.length]).to.deep.equal([1, 1]);
      expect(wrong[0]).to.contain("because `timeZone` changes").and.contain(reason);
    });
  }

  // A CronJob whose next image is unknown in the preview may turn out to be unchanged.
  for (const [title, code, mismatchCount] of [
    ["tolerates an unchanged object that only follows the pod", "FrontEndRestart", 0],
    ["requires a change of each object that an item lists", "ResourcesChanged", 1],
  ] as const) {
    it(title, () => {
      const { steps } = plan();
      const job = { ...made(steps[0]), key: "job", kind: "CronJob", name: "one-showback" };
      const items = [sentence(code, "Something changes.", [...steps, job])];
      const planned = { steps: [...steps, job], chapters: [{ frontEnd: "one", sentences: items }] };
      const accuracy = scoreOf("sample", "dev", planned, buildTimeZoneChange("update"), []);
      expect(accuracy.wrong).to.have.length(mismatchCount);
    });
  }

  it("treats a planned replacement of the StatefulSet as a planned restart", () => {
    const { steps } = plan("replace");
    const text = "The front-end moves from the namespace a to b.";
    const items = [sentence("FrontEndMoved", text, steps, true)];
    const planned = { steps, chapters: [{ frontEnd: "one", sentences: items }] };
    const downtimes = [{ name: "one", restarted: true, seconds: 38 }];
    const { wrong } = scoreOf("sample", "dev", planned, buildTimeZoneChange("replace"), downtimes);
    expect(wrong).to.deep.equal([]);
  });

  it("counts an unplanned restart and an unplanned resource change as mismatches", () => {
    const emptyPlan = planOf("sample", "dev", collectEvents([]));
    const downtimes = [{ name: "one", restarted: true, seconds: 5 }];
    const { announced, wrong } = scoreOf(
      "sample",
      "dev",
      emptyPlan,
      buildTimeZoneChange("update"),
      downtimes,
    );
    expect(wrong)
      .to.have.length(announced)
      .and.to.include.members([
        "Unplanned change: pod one-0 was restarted.",
        "Unplanned change: StatefulSet one was changed.",
      ]);
  });
});
