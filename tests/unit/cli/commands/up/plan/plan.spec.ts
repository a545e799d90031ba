import { expect } from "chai";
import { planOf, planText } from "../../../../../../cli/commands/up/plan/plan";
import { Told } from "../../../../../../cli/commands/up/progress/engineEvents";
import { componentType } from "../../../../../../components/util";
import { begins } from "../../../../../support/engineEvents";

describe("the plan of the engine's preview", () => {
  it("says that a password changes which only the update makes", () => {
    const told = new Told();
    const planning = true;
    const frontEnd = "one";
    const given = { version: "7.4.0", credentials: { oneadminPassword: "[secret]" } };
    const secret = { type: "kubernetes:core/v1:Secret", name: "one-credentials", frontEnd };
    const object = { kind: "Secret", metadata: { name: "one-credentials" } };
    for (const event of [
      begins({
        ...{ op: "update", type: componentType, name: frontEnd, planning },
        inputs: [given, { version: "7.4.0" }],
      }),
      begins({ ...secret, op: "replace", planning, inputs: [object, object] }),
    ]) {
      told.hear(event);
    }
    const text = planText(planOf("sample", "dev", told));
    expect(text).to.contain("! oneadmin's password changes: clients with oneadmin's former");
  });
});
