import { expect } from "chai";
import { planOf } from "../../../../../../cli/commands/up/plan/plan";
import { Told } from "../../../../../../cli/commands/up/progress/engineEvents";
import { openText } from "../../../../../../cli/commands/up/report/remainingWork";
import { begins, ends, fails } from "../../../../../support/engineEvents";

describe("an update that ended early", () => {
  const config = { op: "create", type: "kubernetes:core/v1:ConfigMap", name: "a" } as const;
  const job = { op: "create", type: "kubernetes:batch/v1:Job", name: "one-start" } as const;

  function heard(...events: Parameters<Told["hear"]>[0][]): Told {
    const told = new Told();
    events.forEach(told.hear);
    return told;
  }

  const plan = planOf("sample", "dev", heard(begins(config), begins(job)));

  it("names what the next one goes on with", () => {
    const told = heard(begins(config), ends(config), begins(job), fails(job));
    expect(openText(plan, told, 61_000)).to.equal(
      "Stopped after 1 min 1 s. Still to do: Job one-start. The next `up` goes on from there.",
    );
  });

  it("says if nothing was changed", () => {
    const told = heard(begins({ ...config, op: "same" }));
    expect(openText(plan, told, 1000)).to.equal("Stopped after 1 s. Nothing was changed.");
  });
});
