import { expect } from "chai";
import { checkImageDelivery } from "../../../../../cli/lib/preflight/imageDelivery";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../support/apiStub";
import { buildOf, objectOf } from "../../../../support/declaredStack";

describe("checkImageDelivery", () => {
  const cluster = clusterForEach();

  for (const [context, runtime, verdict, text] of [
    ["kind-lab", "containerd://2.1.4", "ok", "`up` loads image one:1 into the cluster with kind."],
    [
      "docker-desktop",
      "docker://28.3.0",
      "ok",
      "is built on the Docker engine that runs the cluster's",
    ],
    ["live", "containerd://2.1.4", "warning", "Set `image.build.registry`"],
  ] as const) {
    it(`reports ${verdict} for the context ${context}`, async () => {
      const status: JsonObject = { nodeInfo: { containerRuntimeVersion: runtime } };
      cluster.objects.push(objectOf("Node", "a", { status }));
      const login = { kubeconfig: {}, context, server: cluster.address };
      const image = { ...buildOf("one:1"), push: false };
      const findings = await checkImageDelivery([image], { api: await cluster.api(), login });
      expect(findings).to.have.length(1);
      expect(findings[0]).to.include({ verdict }).and.have.property("text").that.contains(text);
    });
  }

  it("reports nothing for an image that is pushed", async () => {
    const login = { kubeconfig: {}, context: "live", server: cluster.address };
    const found = await checkImageDelivery([buildOf("one:1")], { api: await cluster.api(), login });
    expect(found).to.deep.equal([]);
  });
});
