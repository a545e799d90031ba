import { describeValidation } from "../../../support/validation/problems";

describeValidation("storage", (storage) => ({ storage }), {
  invalid: [
    [{ size: "big" }, "Invalid", "storage.size"],
    [{ storageClass: "a b" }, "Invalid", "storage.storageClass"],
    [{ existingClaim: "Kept" }, "Invalid", "storage.existingClaim"],
    [{ existingClaim: "kept", storageClass: "fast" }, "Conflict", "storage.storageClass"],
  ],
});

describeValidation("storage.datastores", (datastores) => ({ storage: { datastores } }), {
  invalid: [
    [{ size: "much" }, "Invalid", "storage.datastores.size"],
    [{ storageClass: "a b" }, "Invalid", "storage.datastores.storageClass"],
    [{ existingClaim: "Kept" }, "Invalid", "storage.datastores.existingClaim"],
    [{ existingClaim: "kept", storageClass: "nfs" }, "Conflict", "storage.datastores.storageClass"],
  ],
});
