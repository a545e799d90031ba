import { expect } from "chai";
import { formatRestoreRequest, snapshotRule } from "../../../../components/backup/restoreSettings";
import { resolveSettings } from "../../../../components/resolve";
import { resolveOutput } from "../../../support/pulumi/sdkInternals";
import { describeValidation } from "../../../support/validation/problems";
import { describeRule } from "../../../support/validation/ruleCases";

const repository = { volume: { existingClaim: "nas" } };
const password = "a-password-of-it";

describeValidation(
  "restore",
  (overrides) => ({ restore: { repository, password, ...overrides } }),
  {
    valid: [{}],
    invalid: [
      [{ snapshot: "newest" }, "Invalid", "restore.snapshot"],
      [{ host: "a b" }, "Invalid", "restore.host"],
      [{ password: "canary" }, "Invalid", "restore.password"],
      [{ repository: {} }, "Required", "restore.repository"],
      [{ repository: { volume: {} } }, "Required", "restore.repository.volume.existingClaim"],
    ],
  },
);

const bucketRepository = {
  s3: { bucket: "opennebula-backups", accessKeyId: "a", secretAccessKey: "b" },
};

describeValidation(
  "restore from the backup repository",
  (overrides) => ({ restore: {}, ...overrides }),
  {
    valid: [{ backup: { repository: bucketRepository, password } }, {}, { backup: { password } }],
    invalid: [
      [{ backup: { repository: bucketRepository } }, "Required", "restore.password"],
      [{ restore: { password }, backup: { enabled: false } }, "Required", "restore.repository"],
    ],
  },
);

it("the restore request stays the same when the backup repository changes", async () => {
  for (const bucket of ["opennebula-backups", "another"]) {
    const backup = {
      repository: { s3: { ...bucketRepository.s3, bucket } },
      password,
      host: "old/one",
    };
    const image = { reference: "registry.example.net/opennebula:7.4.0" };
    const { restore } = resolveSettings("one", { version: "7.4.0", image, restore: {}, backup });
    expect(restore).to.include({ host: "old/one" });
    const request = restore && (await resolveOutput(formatRestoreRequest(restore, "old/one")));
    expect(request).to.equal("latest of old/one in its own backups");
  }
});

describeRule("snapshotRule", snapshotRule, {
  allowed: ["latest", "0a1b2c3d", "a".repeat(64), "2026-01-31T12:00:00Z"],
  refused: ["", "Latest", "0a1b2c", "0A1B2C3D", "2026-01-31", "2026-13-31T12:00:00Z"],
});
