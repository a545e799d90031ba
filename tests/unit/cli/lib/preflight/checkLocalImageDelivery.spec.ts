import { expect } from "chai";
import { checkImageDelivery } from "../../../../../cli/lib/preflight/checkLocalImageDelivery";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { buildImageBuild, buildKubeObject } from "../../../../support/cli/desiredState";
import { useFakeApiServer } from "../../../../support/kubernetes/fakeApiServer";

describe("checkImageDelivery", () => {
  const cluster = useFakeApiServer();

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
      cluster.objects.push(buildKubeObject("Node", "a", { status }));
      const login = { kubeconfig: {}, context, server: cluster.address };
      const image = { ...buildImageBuild("one:1"), push: false };
      const findings = await checkImageDelivery([image], { api: await cluster.api(), login });
      expect(findings).to.have.length(1);
      expect(findings[0]).to.include({ verdict }).and.have.property("text").that.contains(text);
    });
  }

  it("reports nothing for an image that is pushed", async () => {
    const login = { kubeconfig: {}, context: "live", server: cluster.address };
    const found = await checkImageDelivery([buildImageBuild("one:1")], {
      api: await cluster.api(),
      login,
    });
    expect(found).to.deep.equal([]);
  });
});
