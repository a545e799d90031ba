import { expect } from "chai";
import { rejectShrinking } from "../../../../components/storage/claim";
import { expectError } from "../../../support/mocha/errors";
import { itDeploys } from "../../../support/pulumi/deploymentCases";

const buildPvcSpec = (storage: string, accessMode = "ReadWriteOnce") => ({
  accessModes: [accessMode],
  resources: { requests: { storage } },
});
const claimAnnotations = { "pulumi.com/patchForce": "true", "pulumi.com/skipAwait": "true" };
const getClaimNamePath = (volume: string) =>
  `pod.volumes.${volume}.persistentVolumeClaim.claimName`;
const datastores = { size: "1Ti", storageClass: "nfs", accessMode: "ReadWriteMany" } as const;
const datastoresPvc = {
  "metadata.name": "one-datastores",
  spec: { ...buildPvcSpec("1Ti", "ReadWriteMany"), storageClassName: "nfs" },
};

describe("the data PVC", () => {
  itDeploys({
    "is managed as a patch, and recreated from `volumeClaimTemplates`": {
      objects: {
        "PersistentVolumeClaimPatch one-data": {
          "metadata.name": "data-one-0",
          "metadata.annotations": claimAnnotations,
          spec: buildPvcSpec("20Gi"),
        },
        "StatefulSet one": {
          "spec.volumeClaimTemplates": [{ metadata: { name: "data" }, spec: buildPvcSpec("20Gi") }],
        },
      },
    },
    "is deleted by `destroy` with `retain: false`": {
      args: { storage: { size: "5Gi", storageClass: "fast", retain: false } },
      objects: {
        "PersistentVolumeClaimPatch one-data": undefined,
        "PersistentVolumeClaim one-data": {
          // Without `skipAwait`, an update would block until the PVC is bound.
          "metadata.annotations": claimAnnotations,
          spec: { ...buildPvcSpec("5Gi"), storageClassName: "fast" },
        },
        "StatefulSet one": { [getClaimNamePath("data")]: "data-one-0" },
      },
    },
    "can be an existing PVC": {
      args: { storage: { existingClaim: "mine" } },
      objects: {
        "PersistentVolumeClaimPatch one-data": undefined,
        "StatefulSet one": {
          [getClaimNamePath("data")]: "mine",
          "spec.volumeClaimTemplates": undefined,
        },
      },
    },
  });
});

describe("the datastores PVC", () => {
  itDeploys({
    "has a separate StorageClass and access mode": {
      args: { storage: { datastores } },
      objects: {
        "PersistentVolumeClaimPatch one-datastores": datastoresPvc,
        "StatefulSet one": { [getClaimNamePath("datastores")]: "one-datastores" },
      },
    },
    "follows the `retain` setting of the data PVC": {
      args: { storage: { datastores, retain: false } },
      objects: { "PersistentVolumeClaim one-datastores": datastoresPvc },
    },
    "can be an existing PVC": {
      args: { storage: { datastores: { existingClaim: "nfs" } } },
      objects: {
        "PersistentVolumeClaimPatch one-datastores": undefined,
        "StatefulSet one": { [getClaimNamePath("datastores")]: "nfs" },
      },
    },
  });
});

describe("the guard against shrinking a PVC", () => {
  const inputs = (storage: unknown) => ({ spec: { resources: { requests: { storage } } } });
  const resize = (from: unknown, to: unknown) => () => {
    rejectShrinking({ oldInputs: inputs(from), newInputs: inputs(to) });
  };

  it("rejects a smaller size, and names the input and the remedy", () => {
    expect(expectError(resize("20Gi", "10Gi"), "VolumeShrinks").message).to.match(
      /^storage\.size: "10Gi" .*Use 20Gi or more, or restore a backup/,
    );
    for (const sizes of ["1Ti 1000Gi", "20Gi 20G", "1.5Gi 1Gi", "1Ki 1000", "1E 999P"]) {
      const [from = "", to = ""] = sizes.split(" ");
      expect(expectError(resize(from, to), "VolumeShrinks").message).to.contain(`(${from})`);
      resize(to, from)();
    }
  });

  it("accepts an equal size in another unit, and an unknown size", () => {
    resize("1Gi", "1024Mi")();
    resize("1G", "1000M")();
    resize("20Gi", undefined)();
    rejectShrinking({ oldInputs: {}, newInputs: inputs("1Gi") });
    rejectShrinking({ oldInputs: undefined, newInputs: undefined });
  });
});
