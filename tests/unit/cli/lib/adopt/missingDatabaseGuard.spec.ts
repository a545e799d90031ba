import { expect } from "chai";
import { refuseEmptyCloud } from "../../../../../cli/lib/adopt/missingDatabaseGuard";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../support/apiStub";

const program = { restores: () => Promise.resolve(false), fault: () => Promise.resolve(undefined) };

const objectOf = (kind: string, name: string, spec: JsonObject, more: JsonObject = {}) => {
  const labels = { "app.kubernetes.io/name": "opennebula", "app.kubernetes.io/instance": "one" };
  const apiVersion = kind === "StatefulSet" ? "apps/v1" : "v1";
  return { apiVersion, kind, metadata: { name, namespace: "one", labels, ...more }, spec };
};

describe("an update while somebody has deleted a claim", () => {
  const cluster = clusterForEach();

  /** What `up` says if these claims are being deleted, of a front-end with so many replicas. */
  async function said(replicas: number, ...deleted: readonly string[]): Promise<string> {
    const names = ["data-one-0", "data-one-1", "one-database-0"];
    const claims = names.map((name) => objectOf("PersistentVolumeClaim", name, {}));
    const recorded = [objectOf("StatefulSet", "one", { replicas }), ...claims];
    for (const name of names) {
      const more: JsonObject = deleted.includes(name)
        ? { deletionTimestamp: "2026-01-01T00:00:00Z" }
        : {};
      const spec = { volumeName: `pv-of-${name}` };
      cluster.objects.push(objectOf("PersistentVolumeClaim", name, spec, more));
    }
    const inputs = recorded.map((one) => ({ inputs: one }));
    return refuseEmptyCloud(await cluster.api(), inputs, program).then(() => "", String);
  }

  it("restarts nothing, and names the commands that keep the data", async () => {
    const [head, ...commands] = (await said(1, "data-one-0")).split("\n  ");
    expect(head).to.match(/^Failure: Somebody has deleted the claim data-one-0: it goes, with all/);
    expect(commands).to.deep.equal([
      `kubectl patch pv pv-of-data-one-0 --type merge -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`,
      "kubectl -n one scale statefulset one --replicas=0",
      "kubectl -n one wait --for=delete pvc data-one-0 --timeout=5m",
      `kubectl patch pv pv-of-data-one-0 --type merge -p '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}'`,
      "npx opennebula-kubernetes up --refresh",
    ]);
  });

  it("stops the database for its claim", async () => {
    expect(await said(1, "one-database-0")).to.contain("scale statefulset one-database --");
  });

  it("goes on if another replica has the same data", async () => {
    expect(await said(2, "data-one-1")).to.equal("");
    expect(await said(2)).to.equal("");
  });
});
