import { expect } from "chai";
import type { StackSnapshot } from "../../../../cli/lib/plan/compare/snapshot";
import { compareSnapshots } from "../../../../cli/lib/plan/compare/steps";
import { listStepNames } from "../../../support/plan/planBuilders";
import { readFixture } from "../../../support/projectFiles";
import { snapshotInProcess } from "../../../support/pulumi/evaluateInProcess";

/** A custom program whose annotations are hashes of names and values that are known only after deployment. */
const derivingProgram = readFixture("programs/derived.js");

/** Arguments of the program. */
const derivingArgs = { service: "a", length: 8, team: "a", password: "correct-horse" };

/** The steps expected for each change of an argument. */
const derivingSteps: readonly [change: Partial<typeof derivingArgs>, steps: string[]][] = [
  [{}, []],
  [{ service: "b" }, ["replace ConfigMap of-uid", "replace StatefulSet set"]],
  [
    { length: 9 },
    [
      "replace ConfigMap of-holder",
      "replace ConfigMap of-value",
      "replace RandomPassword made",
      "replace Secret holder",
    ],
  ],
  [{ team: "b" }, ["update Secret secret"]],
  [{ password: "battery-staple" }, ["replace ConfigMap of-name", "replace Secret secret"]],
];

describe("values derived from generated names and outputs", () => {
  let deployed: StackSnapshot;

  const evaluateWith = (args: object): Promise<StackSnapshot> =>
    snapshotInProcess(derivingProgram, { "cloud:args": { ...derivingArgs, ...args } });

  before(async () => {
    deployed = await evaluateWith({});
  });

  for (const [change, expected] of derivingSteps) {
    it(`change exactly when their source is replaced (${JSON.stringify(change)})`, async () => {
      const { steps } = compareSnapshots(deployed, await evaluateWith(change));
      expect(listStepNames({ steps })).to.deep.equal(expected);
    });
  }
});
