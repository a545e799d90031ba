import { sampleKeys } from "../../../support/util/sampleKeys";
import { describeValidation } from "../../../support/validation/problems";

const endpoint = "https://s3.example.net";
const primary = { endpoint, bucket: "machines", accessKeyId: "id-1", secretAccessKey: "key" };
const secondary = { ...primary, bucket: "copies", accessKeyId: "id-2" };
const sftp = {
  host: "nas.example.net",
  user: "copies",
  path: "/srv/copies",
  hostKey: sampleKeys.openssh.publicKey,
  privateKey: sampleKeys.openssh.privateKey,
};

describeValidation("backup.copy", (copy) => ({ backup: { copy } }), {
  valid: [
    { s3: secondary },
    { s3: secondary, days: 1, schedule: "@daily" },
    { sftp, locked: false },
  ],
  invalid: [
    [{}, "Required", "backup.copy"],
    [{ s3: secondary, sftp, locked: false }, "Conflict", "backup.copy"],
    [{ s3: secondary, days: 0 }, "Invalid", "backup.copy.days"],
    [{ s3: secondary, schedule: "now" }, "Invalid", "backup.copy.schedule"],
    [{ sftp }, "Conflict", "backup.copy.sftp"],
    [
      { s3: { bucket: "copies", existingServiceAccount: "one" } },
      "NotSupported",
      "backup.copy.s3.existingServiceAccount",
    ],
  ],
});

describeValidation(
  "vmBackup.copy isolation",
  (s3) => ({ vmBackup: { repository: { s3: primary }, copy: { s3 } } }),
  {
    valid: [secondary, { ...secondary, endpoint: "https://s3.other.example", bucket: "machines" }],
    invalid: [
      [{ ...secondary, accessKeyId: "id-1" }, "Conflict", "vmBackup.copy.s3.accessKeyId"],
      [{ ...secondary, bucket: "machines", prefix: "two" }, "Conflict", "vmBackup.copy.s3.bucket"],
      [
        { ...secondary, bucket: "machines", endpoint: "https://S3.example.net:443/" },
        "Conflict",
        "vmBackup.copy.s3.bucket",
      ],
    ],
  },
);
