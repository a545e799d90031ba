import type { EngineEvent, OpType } from "@pulumi/pulumi/automation";
import { expect } from "chai";
import { type Plan, planOf } from "../../../../../../cli/commands/up/plan/plan";
import { Told } from "../../../../../../cli/commands/up/progress/engineEvents";
import { scoreLines, scoreOf } from "../../../../../../cli/commands/up/report/planAccuracy";
import { absenceLines, plainRestarts } from "../../../../../../cli/commands/up/report/summary";
import type { Absence } from "../../../../../../cli/lib/frontend/downtimeMonitor";
import { componentType } from "../../../../../../components/util";
import { begins } from "../../../../../support/engineEvents";
import { made } from "../../../../../support/made";

const front = { type: componentType, name: "one" };
const pods = { type: "kubernetes:apps/v1:StatefulSet", name: "one", frontEnd: "one" };
const zones = ["UTC", "CET"] as const;

function told(events: readonly EngineEvent[]): Told {
  const heard = new Told();
  events.forEach(heard.hear);
  return heard;
}

/** What the engine does where the time zone changes. */
function changeOf(op: OpType, planning = false): Told {
  const [before, after] = zones.map((value) => {
    const env = [{ name: "TZ", value }];
    return {
      kind: "StatefulSet",
      spec: { template: { spec: { containers: [{ name: "oned", env }] } } },
    };
  });
  const [old, now] = zones.map((timeZone) => ({ timeZone }));
  return told([
    begins({ ...front, op: "update", planning, inputs: [old, now] }),
    begins({ ...pods, op, planning, inputs: [before, op === "same" ? before : after] }),
  ]);
}

const plan = (op: OpType = "update"): Plan => planOf("sample", "dev", changeOf(op, true));

describe("the score of a plan", () => {
  const score = (op: OpType, absence: Partial<Absence> = {}): ReturnType<typeof scoreOf> =>
    scoreOf("sample", "dev", plan(), changeOf(op), [
      { name: "one", restarted: true, seconds: 18, ...absence },
    ]);

  it("is whole if the pod restarted as was said", () => {
    const found = score("update");
    expect(found).to.deep.equal({ announced: 1, wrong: [] });
    expect(scoreLines(found)).to.deep.equal(["1 of 1 sentences of the plan came true."]);
  });

  it("leaves the time of a plain restart for the next plan", () => {
    const absences = [{ name: "one", restarted: true, seconds: 54 }];
    expect(plainRestarts(absences, plan())).to.deep.equal({ one: 54 });
    expect(plainRestarts([{ name: "one", restarted: false, seconds: 0 }], plan())).to.deep.equal(
      {},
    );
  });

  it("is beside how long the API was away, and what was said of that", () => {
    const absences = [{ name: "one", restarted: true, seconds: 18.2 }];
    expect(absenceLines(absences, plan(), {})).to.deep.equal([
      "The API of one was away for 18 s; the plan said about 20 s.",
    ]);
    expect(absenceLines(absences, plan(), { one: 20 })[0]).to.match(
      /`twin` had said 20 s, 10 % more\.$/,
    );
  });

  for (const [title, happened, absence, reason] of [
    ["the pod went on", "update", { restarted: false }, "But the pod kept running."],
    ["it took longer", "update", { seconds: 90 }, "But it took 90 s."],
    ["it was replaced", "replace", {}, "But something else happened to StatefulSet one."],
    ["nothing happened", "same", {}, "But something else happened to StatefulSet one."],
  ] as const) {
    it(`names the sentence that was wrong, since ${title}`, () => {
      const { announced, wrong } = score(happened, absence);
      expect([announced, wrong.length]).to.deep.equal([1, 1]);
      expect(wrong[0]).to.contain("because `timeZone` changes").and.contain(reason);
    });
  }

  // A CronJob whose next image isn't known before an update may turn out to be the same.
  for (const [what, more, wrong] of [
    ["lets an object stay that only follows the pod", "", 0],
    ["wants a change of each object that a sentence names", " So does one-showback.", 1],
  ] as const) {
    it(what, () => {
      const { steps, chapters } = plan();
      const [first] = steps;
      const job = { ...made(first), key: "job", kind: "CronJob", name: "one-showback" };
      const told = chapters.map((chapter) => {
        const sentences = chapter.sentences.map((one) => {
          return { ...one, text: one.text + more, about: [...one.about, job] };
        });
        return { ...chapter, sentences };
      });
      const planned = { steps: [...steps, job], chapters: told };
      const absences = [{ name: "one", restarted: true, seconds: 18 }];
      const score = scoreOf("sample", "dev", planned, changeOf("update"), absences);
      expect(score.wrong).to.have.length(wrong);
    });
  }

  it("knows that a pod goes with its StatefulSet, in whatever words", () => {
    const { steps } = plan("replace");
    const text = "The front-end moves from the namespace a to b.";
    const sentences = [{ weight: "loss", grave: true, text, about: steps }] as const;
    const planned = { steps, chapters: [{ frontEnd: "one", sentences }] };
    const absences = [{ name: "one", restarted: true, seconds: 38 }];
    const { wrong } = scoreOf("sample", "dev", planned, changeOf("replace"), absences);
    expect(wrong).to.deep.equal([]);
  });

  it("counts what no sentence announced: a restart, and a resource that changed", () => {
    const nothing = planOf("sample", "dev", told([]));
    const absences = [{ name: "one", restarted: true, seconds: 5 }];
    const { announced, wrong } = scoreOf("sample", "dev", nothing, changeOf("update"), absences);
    expect(wrong)
      .to.have.length(announced)
      .and.to.include.members([
        "The pod one-0 was started again, and no sentence said so.",
        "StatefulSet one was changed, and no sentence said so.",
      ]);
  });
});
