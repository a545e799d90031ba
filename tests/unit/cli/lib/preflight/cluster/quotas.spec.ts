import { expect } from "chai";
import { beyondLimits } from "../../../../../../cli/lib/preflight/cluster/quotas";
import { clusterForEach } from "../../../../../support/apiStub";
import { objectOf, stackOf } from "../../../../../support/declaredStack";

const quota =
  'services "one" is forbidden: exceeded quota: team, requested: services.loadbalancers=1';

describe("limits of a cluster", () => {
  const cluster = clusterForEach();

  for (const [message, told] of [
    [quota, ["the cluster refuses the Service one: "]],
    ["the server is busy", []],
  ] as const) {
    it(`are ${told.length === 0 ? "not " : ""}met by: ${message}`, async () => {
      cluster.refuses = (request) =>
        request.startsWith("PATCH") ? { code: 403, message } : undefined;
      const texts = await beyondLimits(await cluster.api(), stackOf(objectOf("Service", "one")));
      expect(texts).to.have.length(told.length);
      for (const [index, words] of told.entries()) expect(texts[index]).to.contain(words);
    });
  }
});
