import { expect } from "chai";
import { listUnboundClaims, removeUnused } from "../../../../../cli/commands/up/unboundPvcs";
import type { Api } from "../../../../../cli/lib/kubernetes/client";
import type { Operation, Step } from "../../../../../cli/lib/plan/compare/step";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { checkDataRemoval } from "../../../../../components/updateGuards/dataRemoval";

const type = "kubernetes:core/v1:PersistentVolumeClaimPatch";
const claimOf = (phase: string, spec: JsonObject = {}): JsonObject => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "one-datastores", namespace: "one" },
  spec: { storageClassName: "slow", ...spec },
  status: { phase },
});
const stepFor = (operation: Operation): Step => {
  const name = "one-datastores";
  const side = { key: "a", name, type, inputs: claimOf("Pending"), aliases: [] };
  const sides = operation === "delete" ? { before: side } : { after: side };
  const about = { key: "a", name, type, kind: "PersistentVolumeClaim" };
  return { ...about, operation, changes: [], replacedBy: [], ...sides };
};

describe("a claim that never got a volume", () => {
  const removed: string[] = [];
  const clusterWith = (claim: JsonObject): Pick<Api, "find" | "remove"> => ({
    find: () => Promise.resolve(claim),
    remove: ({ name }) => {
      removed.push(name);
      return Promise.resolve();
    },
  });

  const deletions = [
    {
      op: "delete" as const,
      old: {
        type,
        urn: "",
        id: "",
        parent: "",
        provider: "",
        outputs: {},
        inputs: claimOf("Pending"),
      },
    },
  ];

  it("is known as such, and deleted where it leaves the program", async () => {
    const api = clusterWith(claimOf("Pending"));
    expect(await listUnboundClaims(api, deletions)).to.deep.equal(["one-datastores"]);
    await removeUnused(api, [stepFor("update")]);
    expect(removed).to.deep.equal([]);
    await removeUnused(api, [stepFor("delete")]);
    expect(removed.splice(0)).to.deep.equal(["one-datastores"]);
  });

  it("isn't one that has got its volume since", async () => {
    const api = clusterWith(claimOf("Bound", { volumeName: "pvc-1" }));
    expect(await listUnboundClaims(api, deletions)).to.deep.equal([]);
    await removeUnused(api, [stepFor("delete")]);
    expect(removed).to.deep.equal([]);
  });

  it("may be taken back after an update that failed", () => {
    const oldInputs = { storage: { datastores: { storageClass: "slow" } } };
    const inputs = { name: "one", oldInputs, newInputs: {}, oldOutputs: {} };
    expect(() => {
      checkDataRemoval(inputs);
    }).to.throw("could delete the volume with images and disks");
    checkDataRemoval({ ...inputs, unboundClaims: ["one-datastores"] });
  });
});
