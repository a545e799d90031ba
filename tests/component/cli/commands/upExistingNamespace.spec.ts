import { expect } from "chai";
import { up } from "../../../../cli/commands/up/command";
import type { DesiredState } from "../../../../cli/lib/pulumi/desiredState";
import type { JsonObject } from "../../../../cli/lib/util/json";
import { evaluateFrontEnd } from "../../../support/cli/desiredState";
import { useCliWithFakeCluster } from "../../../support/kubernetes/fakeApiServer";

describe("the first `up` with `retain: false` in an existing namespace", () => {
  const { operation, cluster } = useCliWithFakeCluster();
  let stack: DesiredState;

  before(async () => {
    stack = await evaluateFrontEnd({ backup: { enabled: false }, storage: { retain: false } });
  });

  const managedLabels = { "app.kubernetes.io/managed-by": "opennebula-kubernetes" };

  async function upWithNamespaceLabels(labels: JsonObject): Promise<string> {
    const metadata = { name: "one", labels };
    cluster.objects.splice(0, Infinity, { apiVersion: "v1", kind: "Namespace", metadata });
    operation.pulumi.backends["https://cloud"] = { dev: {} };
    return (await operation.runWithState(up, structuredClone(stack), "--yes")).text;
  }

  it("rejects a namespace that this front-end didn't create", async () => {
    expect(await upWithNamespaceLabels({ team: "shop" })).to.contain(
      "wasn't created by this stack",
    );
    const labels = { ...managedLabels, "app.kubernetes.io/instance": "two" };
    expect(await upWithNamespaceLabels(labels)).to.contain("wasn't created by this stack");
  });

  it("accepts a namespace that a front-end created", async () => {
    expect(await upWithNamespaceLabels(managedLabels)).not.to.contain(
      "wasn't created by this stack",
    );
  });
});
