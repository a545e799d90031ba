import { expect } from "chai";
import { unwantedLoss } from "../../../../../../cli/commands/up/destroy/retentionGuard";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { componentType } from "../../../../../../components/util";
import { objectOf } from "../../../../../support/declaredStack";
import { urnOf } from "../../../../../support/engineEvents";

const labelled = (instance: string): JsonObject => ({
  labels: { "app.kubernetes.io/instance": instance, "app.kubernetes.io/name": "opennebula" },
});

/** A front-end as a state has it. */
function recordedAs(name: string): JsonObject[] {
  const inputs = objectOf("StatefulSet", name, { metadata: labelled(name) });
  const component = { type: componentType, urn: urnOf({ type: componentType, name }) };
  return [component, { type: "kubernetes:apps/v1:StatefulSet", inputs }];
}

describe("`destroy` of one of two front-ends", () => {
  it("leaves a namespace in which the other one runs", async () => {
    const inputs = objectOf("Namespace", "one");
    const going = [...recordedAs("one"), { type: "kubernetes:core/v1:Namespace", inputs }];
    const recorded = [...going, ...recordedAs("two")];
    const pods = ["one", "two"].map((name) =>
      objectOf("Pod", `${name}-0`, { metadata: labelled(name) }),
    );
    const api = { list: () => Promise.resolve(pods) };
    const declared = () => Promise.resolve(undefined);
    const refusal = await unwantedLoss(api, { recorded, declared }, going);
    expect(refusal ?? "")
      .to.contain("Pod two-0")
      .and.not.to.contain("one-0");
    expect(await unwantedLoss(api, { recorded, declared })).to.equal(undefined);
  });
});
