import { replicaTestArgs } from "../../../support/cluster/replicaSettings";
import { describeValidation } from "../../../support/validation/problems";

const s3 = { bucket: "machines", accessKeyId: "id", secretAccessKey: "key" };

describeValidation("vmBackup", (vmBackup) => ({ vmBackup }), {
  invalid: [
    [{ schedule: "nightly" }, "Invalid", "vmBackup.schedule"],
    [{ keepLast: 0 }, "Invalid", "vmBackup.keepLast"],
    [{ onlyMarked: "yes" }, "TypeInvalid", "vmBackup.onlyMarked"],
    [{ trial: { timeoutSeconds: 5 } }, "Invalid", "vmBackup.trial.timeoutSeconds"],
    [{ repository: { volume: {}, s3 } }, "Conflict", "vmBackup.repository"],
    [{ repository: { s3: { ...s3, bucket: "No" } } }, "Invalid", "vmBackup.repository.s3.bucket"],
    [{ repository: { volume: { size: "much" } } }, "Invalid", "vmBackup.repository.volume.size"],
  ],
});

describeValidation("vmBackup with related settings", (args) => args, {
  invalid: [
    [
      { version: "7.2", vmBackup: { repository: { s3 } } },
      "NotSupported",
      "vmBackup.repository.s3",
    ],
    [
      { ...replicaTestArgs, replicas: 3, vmBackup: { keepLast: 1 } },
      "Conflict",
      "vmBackup.repository.volume.accessMode",
    ],
  ],
});
