import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { watchFrontEnds } from "../../../../../cli/lib/frontend/downtimeMonitor";
import { clusterForEach } from "../../../../support/apiStub";
import { frontEndOf, objectOf } from "../../../../support/declaredStack";

describe("the time for which an API is away", () => {
  const stub = clusterForEach();
  const podOf = (name: string, more: object) =>
    objectOf("Pod", name, {
      metadata: { labels: { "app.kubernetes.io/instance": "one", ...more } },
      status: { conditions: [{ type: "Ready", status: "True" }] },
    });

  it("isn't measured where no pod answered before", async () => {
    stub.objects.push(podOf("one-0", {}));
    const end = await watchFrontEnds(await stub.api(), [{ inputs: frontEndOf() }]);
    expect(await end()).to.deep.equal([]);
  });

  it("goes on while pods are ready that only stand by", async () => {
    const leading = podOf("one-0", { "opennebula-kubernetes/leader": "true" });
    stub.objects.push(leading, podOf("one-1", {}));
    const end = await watchFrontEnds(await stub.api(), [{ inputs: frontEndOf() }]);
    const start = performance.now();
    stub.objects.splice(stub.objects.indexOf(leading), 1);
    await sleep(1100);
    const [absence] = await end();
    expect(absence?.seconds).to.be.within(0.1, (performance.now() - start) / 1000 + 1);
  });

  it("begins when a pod is told to end, which still counts as ready", async () => {
    const ending = podOf("one-0", { "opennebula-kubernetes/leader": "true" });
    stub.objects.push(ending);
    const end = await watchFrontEnds(await stub.api(), [{ inputs: frontEndOf() }]);
    Object.assign(ending["metadata"] ?? {}, { deletionTimestamp: "2026-01-31T12:00:00Z" });
    await sleep(1100);
    const [absence] = await end();
    expect(absence?.seconds).to.be.above(0.1);
  });
});
