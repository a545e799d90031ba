import { expect } from "chai";
import { refusedPods } from "../../../../../cli/lib/preflight/cluster/admission";
import { namespaceFindings } from "../../../../../cli/lib/preflight/cluster/namespace";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { frontEndOf, objectOf, stackOf } from "../../../../support/declaredStack";
import { OpenShift, userRange } from "../../../../support/openShift";

const securityContext = { runAsUser: 9869, fsGroup: 9869 };

describe("a front-end on OpenShift", () => {
  let cluster: OpenShift;
  beforeEach(async () => {
    cluster = new OpenShift();
    await cluster.start();
  });
  afterEach(() => {
    cluster.stop();
  });

  it("needs the right before its namespace is made, in which no pod can be tried", async () => {
    const stack = stackOf(frontEndOf({ securityContext }), objectOf("Namespace", "one"));
    const [, lack] = await namespaceFindings({ api: await cluster.api(), stack });
    expect(await refusedPods(await cluster.api(), stack)).to.deep.equal([lack?.text]);
    const [, given = "", group = ""] = /add-scc-to-group (\S+) (\S+)`/.exec(lack?.text ?? "") ?? [];
    cluster.given.set(given, group);
    expect(await namespaceFindings({ api: await cluster.api(), stack })).to.have.lengthOf(1);
    expect(await refusedPods(await cluster.api(), stack)).to.deep.equal([]);
  });

  for (const [title, level, more, constraint] of [
    ["", "restricted", {}, "nonroot-v2"],
    [" in its node's network", "privileged", { hostNetwork: true }, "privileged"],
  ] as const) {
    it(`is refused${title} as those who make its pods are, until they may do what it says`, async () => {
      const metadata = {
        annotations: { [userRange]: "1000700000/10000" },
        labels: { "pod-security.kubernetes.io/enforce": level },
      };
      cluster.objects.push(objectOf("Namespace", "one", { metadata }));
      const containers: JsonObject[] = [{ name: "oned" }];
      const stack = stackOf(frontEndOf({ securityContext, containers, ...more }));
      const [, pod] = await namespaceFindings({ api: await cluster.api(), stack });
      expect(pod?.verdict).to.equal("fails");
      const [, given = "", group = ""] =
        /add-scc-to-group (\S+) (\S+)`/.exec(pod?.text ?? "") ?? [];
      expect(given).to.equal(constraint);
      expect(await refusedPods(await cluster.api(), stack)).to.deep.equal([pod?.text]);
      cluster.given.set(given, group);
      const [, after] = await namespaceFindings({ api: await cluster.api(), stack });
      expect(after?.verdict).to.equal("ok");
      expect(await refusedPods(await cluster.api(), stack)).to.deep.equal([]);
    });
  }
});
