import { expect } from "chai";
import { useEngineProject } from "../../support/engine/engineProject";
import { recordResourceChanges } from "../../support/engine/resourceChanges";

const namespace = "first-preview-test";

// pulumi-kubernetes 4.29 and later use one field manager to create an object and another to preview its first update.
describe("first preview after a front-end was created", function () {
  this.timeout(900_000);
  const engine = useEngineProject(namespace, {
    "tproxy.enabled": "true",
    hostname: "one.example.net",
    "tproxy.onegateRemoteAddr": "192.0.2.10",
    "expose.loadBalancerSourceRanges[0]": "0.0.0.0/0",
  });

  before(() => engine.project.stack.up());

  it("accepts a switch from a load balancer to the host network", async () => {
    const { project } = engine;
    await project.stack.removeConfig("expose.loadBalancerSourceRanges", true);
    await project.configure({ "expose.type": "ClusterIP", "expose.hostNetwork": "true" });
    expect(
      await recordResourceChanges((options) => project.stack.preview(options)),
    ).to.include.members([`update Service ${namespace}`, `update StatefulSet ${namespace}`]);
  });
});
