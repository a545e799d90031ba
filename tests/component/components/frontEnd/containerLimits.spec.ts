import { expect } from "chai";
import { isMissingLimitsError } from "../../../../components/preflight/pod";
import type { OpenNebulaArgs } from "../../../../index";
import { deploy } from "../../../support/mocks";
import {
  listTemplateContainers,
  getPodTemplate,
  formatResourceTitle,
} from "../../../support/pulumi/deploymentCases";
import { minimal, scenarios } from "../../../support/scenarios";
import { getAt, type JsonObject, getStringAt } from "../../../support/util/jsonPath";
import { describeValidation } from "../../../support/validation/problems";

const containerLimits = { cpu: "2", memory: "100Mi" };

/** Returns the limits or requests of every container, keyed by object and container name. */
async function getLimits(args: OpenNebulaArgs, field = "limits"): Promise<Map<string, unknown>> {
  const { resources, errors } = await deploy(args);
  expect(errors).to.deep.equal([]);
  const entries = resources.flatMap((resource) => {
    const template: JsonObject = resource.type.endsWith(":Pod")
      ? resource.revealedInputs
      : getPodTemplate(resource.revealedInputs);
    return listTemplateContainers(template).map((container): [string, unknown] => [
      `${formatResourceTitle(resource)} ${getStringAt(container, "name")}`,
      getAt(container, `resources.${field}`),
    ]);
  });
  return new Map(entries);
}

describe("the containerLimits input", () => {
  for (const scenario of ["everything", "backups", "bundled-database", "replicas", "measured"]) {
    it(`applies to every container of scenario "${scenario}"`, async () => {
      const args = scenarios[scenario] ?? minimal;
      const unlimited = [...(await getLimits({ ...args, containerLimits }))].filter(
        ([, limits]) => getAt(limits as JsonObject, "cpu") === undefined,
      );
      expect(unlimited).to.deep.equal([]);
    });
  }

  it("is raised to a container's request, and overridden by a container's limits", async () => {
    const services = { oned: { resources: { limits: { cpu: "4" } } } };
    const limits = await getLimits({ ...minimal, containerLimits, services });
    expect(limits.get("StatefulSet one prepare")).to.deep.equal({ cpu: "2", memory: "128Mi" });
    expect(limits.get("StatefulSet one oned")).to.deep.equal({ cpu: "4", memory: "100Mi" });
    expect(limits.get("Job one-start start")).to.deep.equal(containerLimits);
  });

  it("sets no limits by default", async () => {
    const limits = await getLimits(minimal);
    expect([...new Set(limits.values())]).to.deep.equal([undefined]);
  });

  it("is suggested if a ResourceQuota rejects a pod without limits", () => {
    const rejection =
      'pods "one-trial" is forbidden: failed quota: all: must specify limits.cpu for:';
    expect(isMissingLimitsError(rejection)).to.equal(true);
    expect(isMissingLimitsError('pods "one-trial" is forbidden: exceeded quota: all')).to.equal(
      false,
    );
  });
});

describe("the containerRequests input", () => {
  it("raises every lower request, up to a container's own limit", async () => {
    const services = { hem: { resources: { limits: { cpu: "1" } } } };
    const containerRequests = { cpu: "3", memory: "1Mi" };
    const args = {
      ...scenarios["backups"],
      ...minimal,
      containerRequests,
      containerLimits,
      services,
    };
    const requests = await getLimits(args, "requests");
    const lower = [...requests].filter(([, each]) => getAt(each as JsonObject, "cpu") !== "3");
    expect(lower.map(([name]) => name)).to.deep.equal(["StatefulSet one hem"]);
    expect(requests.get("Job one-start start")).to.deep.equal({ cpu: "3", memory: "32Mi" });
    expect((await getLimits(args)).get("Job one-start start")).to.include({ cpu: "3" });
  });
});

describeValidation("containerLimits", (limits) => ({ containerLimits: limits }), {
  valid: [{}, { cpu: "500m", memory: "1Gi", "ephemeral-storage": "2Gi" }],
  invalid: [
    [{ cpu: "two" }, "Invalid", "containerLimits.cpu"],
    [{ "example.net/gpu": "1" }, "NotSupported", "containerLimits"],
  ],
});
