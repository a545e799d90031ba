import type { StepEventMetadata } from "@pulumi/pulumi/automation";
import { expect } from "chai";
import { isThereAlready } from "../../../../../../cli/commands/up/plan/noOpSteps";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../../support/apiStub";
import { objectOf } from "../../../../../support/declaredStack";

describe("an object that the provider would write again", () => {
  const cluster = clusterForEach();
  const serviceOf = (port: number, more: JsonObject = {}): JsonObject =>
    objectOf("Service", "one-headless", { spec: { ports: [{ port, ...more }] } });

  const stepOf = (before: JsonObject, after: JsonObject): StepEventMetadata => {
    const type = "kubernetes:core/v1:Service";
    const rest = { type, urn: "", id: "", parent: "", provider: "", outputs: {} };
    return {
      op: "update",
      type,
      urn: "",
      provider: "",
      old: { ...rest, inputs: before },
      new: { ...rest, inputs: after },
    };
  };

  const found = async (live: JsonObject, ...steps: StepEventMetadata[]): Promise<boolean> => {
    cluster.objects.splice(0, cluster.objects.length, live);
    return isThereAlready(await cluster.api(), steps);
  };

  it("is no change if the cluster has all that is declared", async () => {
    const same = stepOf(serviceOf(31124), serviceOf(31124));
    expect(await found(serviceOf(31124, { protocol: "TCP" }), same)).to.equal(true);
    expect(await found(serviceOf(4124), same)).to.equal(false);
  });

  it("counts beside another change", async () => {
    const same = stepOf(serviceOf(31124), serviceOf(31124));
    const other = stepOf(serviceOf(4124), serviceOf(31124));
    expect(await found(serviceOf(31124), same, other)).to.equal(false);
    expect(await found(serviceOf(31124))).to.equal(false);
  });
});
