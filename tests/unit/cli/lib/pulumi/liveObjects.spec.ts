import { expect } from "chai";
import { instanceOf } from "../../../../../cli/lib/kubernetes/frontEndLabels";
import { nameOf } from "../../../../../cli/lib/kubernetes/objectMeta";
import type { DeclaredResource } from "../../../../../cli/lib/pulumi/desiredState";
import { liveStack, type LiveStack } from "../../../../../cli/lib/pulumi/liveObjects";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../support/apiStub";
import { objectOf, resourceOf } from "../../../../support/declaredStack";

const labels = {
  "app.kubernetes.io/managed-by": "opennebula-kubernetes",
  "app.kubernetes.io/instance": "one",
};
const unnamed = (kind: string, resource: string): DeclaredResource =>
  resourceOf(objectOf(kind, `${resource}-00000000`, { metadata: { labels } }), {
    name: resource,
    isUnnamed: true,
  });
const map = (name: string, creationTimestamp: string, more: JsonObject = {}): JsonObject =>
  objectOf("ConfigMap", name, { metadata: { labels, creationTimestamp, ...more } });

describe("status, what the cluster has", () => {
  const stub = clusterForEach();

  const live = async (...resources: DeclaredResource[]): Promise<LiveStack> =>
    liveStack(await stub.api(), resources);
  /** Names of the objects that the resources are. */
  const names = async (...resources: DeclaredResource[]): Promise<(string | undefined)[]> =>
    (await live(...resources)).pairs.map((pair) => nameOf(pair.live ?? {}));
  const service = resourceOf(objectOf("Service", "one"));

  it("is found by its name", async () => {
    stub.objects.push(objectOf("Service", "one"));
    const other = resourceOf(objectOf("Service", "other"));
    expect(await names(service, other)).to.deep.equal(["one", undefined]);
  });

  it("is found by its resource's where nobody named it, the newest first", async () => {
    stub.objects.push(
      map("one-settings-11111111", "2026-01-01T00:00:00Z"),
      map("one-settings-22222222", "2026-01-02T00:00:00Z"),
      map("one-settings-more-33333333", "2026-01-03T00:00:00Z"),
    );
    const settings = unnamed("ConfigMap", "one-settings");
    expect(await names(settings)).to.deep.equal(["one-settings-22222222"]);
    stub.objects.push(map("one-settings-00000000", "2025-01-01T00:00:00Z"));
    expect(await names(settings)).to.deep.equal(["one-settings-00000000"]);
  });

  it("is none of a kind that the cluster doesn't know", async () => {
    const group = { apiVersion: "monitoring.coreos.com/v1" };
    const monitor = resourceOf(objectOf("ServiceMonitor", "one", group));
    stub.objects.push(objectOf("Service", "one"));
    const found = await names(monitor, resourceOf(objectOf("Gadget", "one")), service);
    expect(found).to.deep.equal([undefined, undefined, "one"]);
  });

  it("is spoken of by the names that it has", async () => {
    stub.objects.push(map("one-settings-22222222", "2026-01-02T00:00:00Z"));
    const front = objectOf("StatefulSet", "one", { spec: { volume: "one-settings-00000000" } });
    const { pairs } = await live(unnamed("ConfigMap", "one-settings"), resourceOf(front));
    expect(pairs[1]?.declared["spec"]).to.deep.equal({ volume: "one-settings-22222222" });
  });

  it("is left over where the labels of a front-end are on something that nobody declares", async () => {
    stub.objects.push(
      map("one-settings-22222222", "2026-01-02T00:00:00Z"),
      map("one-old-11111111", "2026-01-01T00:00:00Z"),
      map("of-a-job", "2026-01-01T00:00:00Z", { ownerReferences: [{ name: "job" }] }),
      objectOf("ConfigMap", "kube-root-ca.crt"),
    );
    const { leftOver } = await live(unnamed("ConfigMap", "one-settings"));
    expect(leftOver.map(nameOf)).to.deep.equal(["one-old-11111111"]);
  });

  it("leaves out what is only looked up, and parts of patches", async () => {
    const looked = resourceOf(objectOf("ConfigMap", "one"), { existing: true });
    const part = resourceOf({}, { object: undefined });
    expect((await live(looked, part)).pairs).to.deep.equal([]);
  });

  it("belongs to the front-end that its labels name", () => {
    expect(instanceOf(map("a", ""))).to.equal("one");
    expect(instanceOf(objectOf("ConfigMap", "a"))).to.equal(undefined);
  });
});
