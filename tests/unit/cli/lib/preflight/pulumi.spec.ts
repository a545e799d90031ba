import { expect } from "chai";
import { engineFinding, stateFinding } from "../../../../../cli/lib/preflight/pulumi";
import { about, findingLines } from "../../../../../cli/lib/preflight/result";
import { MissingPulumi } from "../../../../../cli/lib/pulumi/cli/runner";
import { Backend } from "../../../../../cli/lib/pulumi/state/backend";
import { PulumiStub } from "../../../../support/pulumiStub";

const place = { folder: "/", env: {} };
const missing = new MissingPulumi("there is no pulumi command on PATH");

describe("doctor, engine", () => {
  // The stand-in calls itself 3.270.0.
  for (const [title, required, line] of [
    ["is well without a requirement", undefined, /^ok {7}Engine: Pulumi 3\.270\.0\.\n$/],
    ["is well at the version that the project requires", ">=3.270.0", /^ok /],
    ["is well above it", ">=3.99.5", /^ok /],
    ["fails below it", ">=3.300.0", /^fails .*older than 3\.300\.0, which Pulumi\.yaml/],
  ] as const) {
    it(title, async () => {
      expect(
        findingLines(about("Engine", await engineFinding(new PulumiStub(), place, required))),
      ).to.match(line);
    });
  }

  it("fails where there is none", async () => {
    const pulumi = Object.assign(new PulumiStub(), { ask: () => Promise.reject(missing) });
    const finding = await engineFinding(pulumi, place, undefined);
    expect(findingLines(about("Engine", finding))).to.match(
      /^fails .*no pulumi command on PATH; install/,
    );
  });
});

describe("doctor, state", () => {
  for (const [title, backend, line] of [
    ["has a backend", () => Promise.resolve(new Backend(new PulumiStub(), "dev", place)), /^ok /],
    [
      "is warned of without one",
      () => Promise.resolve(undefined),
      /^warning .*run npx opennebula-kubernetes pulumi login/,
    ],
    ["isn't known without Pulumi", () => Promise.reject(missing), /^warning .*isn't checked/],
  ] as const) {
    it(title, async () => {
      expect(findingLines(about("State", await stateFinding(backend())))).to.match(line);
    });
  }
});
