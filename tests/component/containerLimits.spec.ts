import { expect } from "chai";
import { isMissingLimitsError } from "../../components/preflight/preflightPod";
import type { OpenNebulaArgs } from "../../index";
import { containersOf, templateOf, titleOf } from "../support/deploys";
import { deploy } from "../support/mocks";
import { itJudges } from "../support/ruleTable";
import { minimal, scenarios } from "../support/scenarios";
import { at, type JsonObject, textAt } from "../support/wire";

const containerLimits = { cpu: "2", memory: "100Mi" };

/** The limits of every container, by object and name. */
async function limitsOf(args: OpenNebulaArgs): Promise<Map<string, unknown>> {
  const { resources, errors } = await deploy(args);
  expect(errors).to.deep.equal([]);
  const found = resources.flatMap((resource) => {
    const template: JsonObject = resource.type.endsWith(":Pod")
      ? resource.open
      : templateOf(resource.open);
    return containersOf(template).map((container): [string, unknown] => [
      `${titleOf(resource)} ${textAt(container, "name")}`,
      at(container, "resources.limits"),
    ]);
  });
  return new Map(found);
}

describe("limits for all containers", () => {
  for (const scenario of ["everything", "backups", "bundled-database", "replicas", "measured"]) {
    it(`reach each container of "${scenario}"`, async () => {
      const args = scenarios[scenario] ?? minimal;
      const without = [...(await limitsOf({ ...args, containerLimits }))].filter(
        ([, limits]) => at(limits as JsonObject, "cpu") === undefined,
      );
      expect(without).to.deep.equal([]);
    });
  }

  it("are as high as what a container requests, and give way to its own", async () => {
    const services = { oned: { resources: { limits: { cpu: "4" } } } };
    const limits = await limitsOf({ ...minimal, containerLimits, services });
    expect(limits.get("StatefulSet one prepare")).to.deep.equal({ cpu: "2", memory: "128Mi" });
    expect(limits.get("StatefulSet one oned")).to.deep.equal({ cpu: "4", memory: "100Mi" });
    expect(limits.get("Job one-start start")).to.deep.equal(containerLimits);
  });

  it("are none by default", async () => {
    const limits = await limitsOf(minimal);
    expect([...new Set(limits.values())]).to.deep.equal([undefined]);
  });

  it("are asked for where a quota refuses a pod without them", () => {
    const refusal =
      'pods "one-trial" is forbidden: failed quota: all: must specify limits.cpu for:';
    expect(isMissingLimitsError(refusal)).to.equal(true);
    expect(isMissingLimitsError('pods "one-trial" is forbidden: exceeded quota: all')).to.equal(
      false,
    );
  });
});

itJudges("limits for all containers", (limits) => ({ containerLimits: limits }), {
  allowed: [{}, { cpu: "500m", memory: "1Gi", "ephemeral-storage": "2Gi" }],
  refused: [
    [{ cpu: "two" }, 'containerLimits.cpu: "two"'],
    [{ "example.net/gpu": "1" }, "can't be limited for every container"],
  ],
});
