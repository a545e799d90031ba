import { expect } from "chai";
import { stepsBetween } from "../../cli/lib/plan/compare/computeSteps";
import type { Side } from "../../cli/lib/plan/compare/snapshot";
import { sideInProcess } from "../support/inProcess";
import { stepNames } from "../support/plans";
import { fixture } from "../support/projectFiles";

/** A program of the user's own whose annotations are hashes of names and values that only a deployment gives. */
const derivingProgram = fixture("programs/derived.js");

/** Arguments of the program. */
const derivingArgs = { service: "a", length: 8, team: "a", password: "correct-horse" };

/** What another value of an argument does. */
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

describe("what a program makes of names and values that a deployment gives", () => {
  let deployed: Side;

  const sideWith = (args: object): Promise<Side> =>
    sideInProcess(derivingProgram, { "cloud:args": { ...derivingArgs, ...args } });

  before(async () => {
    deployed = await sideWith({});
  });

  for (const [change, expected] of derivingSteps) {
    it(`is another one exactly where these are others (${JSON.stringify(change)})`, async () => {
      const steps = stepsBetween(deployed, await sideWith(change));
      expect(stepNames({ steps })).to.deep.equal(expected);
    });
  }
});
