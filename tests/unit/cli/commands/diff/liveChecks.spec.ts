import { expect } from "chai";
import {
  type Ask,
  dangersBefore,
  outlookAfter,
  trialOf,
} from "../../../../../cli/commands/diff/liveChecks";
import { jsonText } from "../../../../../cli/commands/diff/renderJson";
import { terminalText } from "../../../../../cli/commands/diff/renderText";
import { type Plan, planBetween } from "../../../../../cli/lib/plan/plan";
import { markdownText } from "../../../../../cli/lib/plan/render/markdown";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { frontEnd, sideOf } from "../../../../support/sides";

/** The plan for other arguments of a front-end. */
function planFrom(before: JsonObject, after: JsonObject): Plan {
  const [old, now] = [
    sideOf({ ...frontEnd, inputs: before }),
    sideOf({ ...frontEnd, inputs: after }),
  ];
  return planBetween(old, now);
}

const hosts = (...names: string[]) => ({ hypervisors: names.map((name) => ({ name })) });

describe("what the running cloud says about a plan", () => {
  const asked: string[] = [];
  const answers: Record<string, string> = {};
  const ask: Ask = (...words) => {
    asked.push(words.join(" "));
    return Promise.resolve({ text: answers[words.join(" ")] ?? "", reason: "no cluster" });
  };

  beforeEach(() => {
    asked.length = 0;
    const found = { severity: "danger", sentence: "web_7 runs on kvm2 and on kvm5." };
    const waste = { severity: "waste", sentence: "A disk is left over." };
    const forecast = (output: string): string => JSON.stringify([{ isDone: true, output }]);
    const same = "if kvm3 dies, 2 of 2 virtual machines start elsewhere\n";
    Object.assign(answers, {
      "status --json": JSON.stringify({ frontEnds: [{ agreement: { findings: [found, waste] } }] }),
      "hypervisors forecast --json": forecast(`${same}if kvm1 dies, 3 of 3 start elsewhere\n`),
      "hypervisors forecast --without kvm2 --json": forecast(
        `${same}if kvm1 dies, 1 of 3 start elsewhere; web_2 needs 8 MB\n`,
      ),
      twin: "Your `migrate` <differs>.",
    });
  });

  const removal = planFrom(hosts("kvm1", "kvm2", "kvm3"), hosts("kvm1", "kvm3"));
  const upgrade = planFrom({ version: "7.2.0" }, { version: "7.4.0" });

  it("is which virtual machines are in danger, before hypervisors or the version change", async () => {
    const plans = [{ ...removal, ...(await dangersBefore(removal, ask)) }];
    expect(terminalText(plans)).to.contain("first:\n  ! web_7 runs on kvm2 and on kvm5.\n");
    expect(markdownText(plans)).to.contain("- ⚠️ web\\_7 runs on kvm2").and.not.contain("A disk");
    expect(jsonText(plans)).to.contain('"dangers"');
    expect(await dangersBefore(upgrade, ask)).to.have.property("dangers");
    expect(await dangersBefore(planFrom({ replicas: 1 }, { replicas: 3 }), ask)).to.be.empty;
    answers["status --json"] = "";
    expect(await dangersBefore(upgrade, ask)).to.be.empty;
  });

  it("is what else becomes of virtual machines if another hypervisor dies, after a removal", async () => {
    const plans = [{ ...removal, ...(await outlookAfter(removal, ask)) }];
    const sentence = "If kvm1 dies, 1 of 3 start elsewhere; web_2 needs 8 MB";
    expect(plans[0]?.outlook).to.deep.equal([sentence]);
    expect(terminalText(plans)).to.contain(`After the removal of hypervisors:\n  - ${sentence}`);
    expect(markdownText(plans)).to.contain("- If kvm1 dies, 1 of 3").and.to.contain("web\\_2");
    expect(jsonText(plans)).to.contain('"outlook"');
    answers["hypervisors forecast --without kvm2 --json"] = "";
    expect(await outlookAfter(removal, ask)).to.be.empty;
    asked.length = 0;
    expect(await outlookAfter(planFrom(hosts("kvm1"), hosts("kvm1", "kvm2")), ask)).to.be.empty;
    expect(asked).to.be.empty;
  });

  it("is how a copy of it took what may keep a front-end from starting, and nothing else", async () => {
    const plans = [{ ...upgrade, ...(await trialOf(upgrade, ask)) }];
    expect(terminalText(plans)).to.contain("On a copy of the cloud: Your `migrate` <differs>.");
    expect(markdownText(plans)).to.contain("of the cloud**\n\nYour `migrate` \\<differs\\>.");
    expect(jsonText(plans)).to.contain('"twin": "Your `migrate` <differs>."');
    for (const name of ["settings", "remotes", "database"]) {
      expect(await trialOf(planFrom({}, { [name]: { a: "b" } }), ask)).not.to.be.empty;
    }
    asked.length = 0;
    expect(await trialOf(planFrom({ timeZone: "UTC" }, { timeZone: "CET" }), ask)).to.be.empty;
    expect(await trialOf(planBetween(sideOf(), sideOf(frontEnd)), ask)).to.be.empty;
    expect(asked).to.be.empty;
    answers["twin"] = "";
    expect((await trialOf(upgrade, ask)).twin)
      .to.contain("couldn't be tried")
      .and.match(/cluster$/);
  });
});
