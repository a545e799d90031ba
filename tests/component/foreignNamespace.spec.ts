import { expect } from "chai";
import { up } from "../../cli/commands/up/command";
import type { DesiredState } from "../../cli/lib/pulumi/desiredState";
import type { JsonObject } from "../../cli/lib/util/json";
import { operationOnCluster } from "../support/apiStub";
import { rehearseFrontEnd } from "../support/declaredStack";

describe("The first `up` of a front-end whose namespace `destroy` would delete", () => {
  const { operation, cluster } = operationOnCluster();
  let stack: DesiredState;

  before(async () => {
    stack = await rehearseFrontEnd({ backup: undefined, storage: { retain: false } });
  });

  const own = { "app.kubernetes.io/managed-by": "opennebula-kubernetes" };

  async function textWith(labels: JsonObject): Promise<string> {
    const metadata = { name: "one", labels };
    cluster.objects.splice(0, Infinity, { apiVersion: "v1", kind: "Namespace", metadata });
    operation.pulumi.backends["https://cloud"] = { dev: {} };
    return (await operation.look(up, structuredClone(stack), "--yes")).text;
  }

  it("leaves a namespace of others alone", async () => {
    expect(await textWith({ team: "shop" })).to.contain("this stack hasn't made it");
    const labels = { ...own, "app.kubernetes.io/instance": "two" };
    expect(await textWith(labels)).to.contain("this stack hasn't made it");
  });

  it("goes on in one that a front-end has made", async () => {
    expect(await textWith(own)).not.to.contain("hasn't made it");
  });
});
