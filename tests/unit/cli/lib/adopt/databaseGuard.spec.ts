import { expect } from "chai";
import { checkDatabaseExists } from "../../../../../cli/lib/adopt/databaseGuard";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { useFakeApiServer } from "../../../../support/kubernetes/fakeApiServer";
import { expectRejection } from "../../../../support/mocha/errors";

const program = {
  restores: () => Promise.resolve(false),
  getError: () => Promise.resolve(undefined),
};

const buildObject = (kind: string, name: string, spec: JsonObject, more: JsonObject = {}) => {
  const labels = { "app.kubernetes.io/name": "opennebula", "app.kubernetes.io/instance": "one" };
  const apiVersion = kind === "StatefulSet" ? "apps/v1" : "v1";
  return { apiVersion, kind, metadata: { name, namespace: "one", labels, ...more }, spec };
};

describe("the missing database guard with a terminating PVC", () => {
  const cluster = useFakeApiServer();

  /** Runs the guard on a front-end whose `deleted` PVCs are terminating. */
  async function runGuard(replicas: number, ...deleted: readonly string[]): Promise<void> {
    const names = ["data-one-0", "data-one-1", "one-database-0"];
    const pvcs = names.map((name) => buildObject("PersistentVolumeClaim", name, {}));
    const recorded = [buildObject("StatefulSet", "one", { replicas }), ...pvcs];
    for (const name of names) {
      const more: JsonObject = deleted.includes(name)
        ? { deletionTimestamp: "2026-01-01T00:00:00Z" }
        : {};
      const spec = { volumeName: `pv-of-${name}` };
      cluster.objects.push(buildObject("PersistentVolumeClaim", name, spec, more));
    }
    const inputs = recorded.map((object) => ({ urn: "", type: "", inputs: object }));
    return checkDatabaseExists(await cluster.api(), inputs, program);
  }

  it("rejects the update and lists the commands that preserve the data", async () => {
    const { message } = await expectRejection(runGuard(1, "data-one-0"), "PvcTerminating");
    const [head, ...commands] = message.split("\n  ");
    expect(head).to.contain("data-one-0");
    expect(commands).to.deep.equal([
      `kubectl patch pv pv-of-data-one-0 --type merge -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`,
      "kubectl -n one scale statefulset one --replicas=0",
      "kubectl -n one wait --for=delete pvc data-one-0 --timeout=5m",
      `kubectl patch pv pv-of-data-one-0 --type merge -p '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}'`,
      "npx opennebula-kubernetes up --refresh",
    ]);
  });

  it("suggests scaling down the database StatefulSet for the database PVC", async () => {
    const { message } = await expectRejection(runGuard(1, "one-database-0"), "PvcTerminating");
    expect(message).to.contain("scale statefulset one-database --");
  });

  it("allows the update if another replica has the data", async () => {
    await runGuard(2, "data-one-1");
    await runGuard(2);
  });
});
