import { expect } from "chai";
import { deliveryFindings } from "../../../../../cli/lib/preflight/images";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../support/apiStub";
import { buildOf, objectOf } from "../../../../support/declaredStack";

describe("the way of an image to the cluster", () => {
  const cluster = clusterForEach();

  for (const [context, runtime, verdict, text] of [
    ["kind-lab", "containerd://2.1.4", "ok", "`up` hands one:1 to the cluster by kind."],
    ["docker-desktop", "docker://28.3.0", "ok", "is built on the engine that runs the cluster's"],
    ["live", "containerd://2.1.4", "warning", "name a registry that both reach"],
  ] as const) {
    it(`is checked for ${context}`, async () => {
      const status: JsonObject = { nodeInfo: { containerRuntimeVersion: runtime } };
      cluster.objects.push(objectOf("Node", "a", { status }));
      const login = { kubeconfig: {}, context, server: cluster.address };
      const image = { ...buildOf("one:1"), push: false };
      const findings = await deliveryFindings([image], { api: await cluster.api(), login });
      expect(findings).to.have.length(1);
      expect(findings[0]).to.include({ verdict }).and.have.property("text").that.contains(text);
    });
  }

  it("needs no word where a registry has it", async () => {
    const login = { kubeconfig: {}, context: "live", server: cluster.address };
    const found = await deliveryFindings([buildOf("one:1")], { api: await cluster.api(), login });
    expect(found).to.deep.equal([]);
  });
});
