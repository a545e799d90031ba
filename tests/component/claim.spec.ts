import { expect } from "chai";
import { rejectShrinking } from "../../components/storage/claim";
import { itDeploys } from "../support/deploys";

const asked = (storage: string, accessMode = "ReadWriteOnce") => ({
  accessModes: [accessMode],
  resources: { requests: { storage } },
});
const takenOver = { "pulumi.com/patchForce": "true", "pulumi.com/skipAwait": "true" };
const mounted = (volume: string) => `pod.volumes.${volume}.persistentVolumeClaim.claimName`;
const datastores = { size: "1Ti", storageClass: "nfs", accessMode: "ReadWriteMany" } as const;
const ofDatastores = {
  "metadata.name": "one-datastores",
  spec: { ...asked("1Ti", "ReadWriteMany"), storageClassName: "nfs" },
};

describe("the claim of the data volume", () => {
  itDeploys({
    "is taken over by the next `up`, and comes back by its template": {
      objects: {
        "PersistentVolumeClaimPatch one-data": {
          "metadata.name": "data-one-0",
          "metadata.annotations": takenOver,
          spec: asked("20Gi"),
        },
        "StatefulSet one": {
          "spec.volumeClaimTemplates": [{ metadata: { name: "data" }, spec: asked("20Gi") }],
        },
      },
    },
    "goes with `pulumi destroy` when the user wants it so": {
      args: { storage: { size: "5Gi", storageClass: "fast", retain: false } },
      objects: {
        "PersistentVolumeClaimPatch one-data": undefined,
        "PersistentVolumeClaim one-data": {
          // Else an update waits for a claim that isn't bound yet.
          "metadata.annotations": {
            "pulumi.com/patchForce": "true",
            "pulumi.com/waitFor": "jsonpath={.metadata.uid}",
          },
          spec: { ...asked("5Gi"), storageClassName: "fast" },
        },
        "StatefulSet one": { [mounted("data")]: "data-one-0" },
      },
    },
    "may be the user's own": {
      args: { storage: { existingClaim: "mine" } },
      objects: {
        "PersistentVolumeClaimPatch one-data": undefined,
        "StatefulSet one": { [mounted("data")]: "mine", "spec.volumeClaimTemplates": undefined },
      },
    },
  });
});

describe("the claim of the datastores", () => {
  itDeploys({
    "has a class and a mode of its own": {
      args: { storage: { datastores } },
      objects: {
        "PersistentVolumeClaimPatch one-datastores": ofDatastores,
        "StatefulSet one": { [mounted("datastores")]: "one-datastores" },
      },
    },
    "goes with the data volume's": {
      args: { storage: { datastores, retain: false } },
      objects: { "PersistentVolumeClaim one-datastores": ofDatastores },
    },
    "may be the user's own": {
      args: { storage: { datastores: { existingClaim: "nfs" } } },
      objects: {
        "PersistentVolumeClaimPatch one-datastores": undefined,
        "StatefulSet one": { [mounted("datastores")]: "nfs" },
      },
    },
  });
});

describe("a smaller claim", () => {
  const inputs = (storage: unknown) => ({ spec: { resources: { requests: { storage } } } });
  const step = (from: unknown, to: unknown) => () => {
    rejectShrinking({ oldInputs: inputs(from), newInputs: inputs(to) });
  };

  it("is refused with a sentence that names the argument and what to do", () => {
    expect(step("20Gi", "10Gi")).to.throw(
      'storage.size: "10Gi" is smaller than the 20Gi of the existing claim, and a volume can\'t shrink; give 20Gi or more, or restore a backup into a new front-end.',
    );
    for (const sizes of ["1Ti 1000Gi", "20Gi 20G", "1.5Gi 1Gi", "1Ki 1000", "1E 999P"]) {
      const [from = "", to = ""] = sizes.split(" ");
      expect(step(from, to)).to.throw(`is smaller than the ${from}`);
      step(to, from)();
    }
  });

  it("isn't suspected where the size is only written otherwise, or not known", () => {
    step("1Gi", "1024Mi")();
    step("1G", "1000M")();
    step("20Gi", undefined)();
    rejectShrinking({ oldInputs: {}, newInputs: inputs("1Gi") });
    rejectShrinking({ oldInputs: undefined, newInputs: undefined });
  });
});
