import { itJudges } from "../../../support/ruleTable";
import { sampleKeys } from "../../../support/sampleKeys";

const endpoint = "https://s3.example.net";
const first = { endpoint, bucket: "machines", accessKeyId: "id-1", secretAccessKey: "key" };
const second = { ...first, bucket: "copies", accessKeyId: "id-2" };
const sftp = {
  host: "nas.example.net",
  user: "copies",
  path: "/srv/copies",
  hostKey: sampleKeys.openssh.publicKey,
  privateKey: sampleKeys.openssh.privateKey,
};

itJudges("arguments of a copy of backups", (copy) => ({ backup: { copy } }), {
  allowed: [{ s3: second }, { s3: second, days: 1, schedule: "@daily" }, { sftp, locked: false }],
  refused: [
    [{}, "backup.copy: has no destination; write `s3: { bucket"],
    [{ s3: second, sftp, locked: false }, "backup.copy: names s3 and sftp, but"],
    [{ s3: second, days: 0 }, "backup.copy.days: 0 is not a number of days; give"],
    [{ s3: second, schedule: "now" }, 'backup.copy.schedule: "now" is not a schedule'],
    [{ sftp }, "backup.copy.sftp: can't keep anybody with its key from deleting copies; name"],
    [{ s3: { bucket: "copies", existingServiceAccount: "one" } }, "give accessKeyId"],
  ],
});

itJudges(
  "the place of a copy beside the first one",
  (s3) => ({ vmBackup: { repository: { s3: first }, copy: { s3 } } }),
  {
    allowed: [second, { ...second, endpoint: "https://s3.other.example", bucket: "machines" }],
    refused: [
      [{ ...second, accessKeyId: "id-1" }, "accessKeyId: is the key of the first backups"],
      [{ ...second, bucket: "machines", prefix: "two" }, '"machines" has the first backups'],
      [
        { ...second, bucket: "machines", endpoint: "https://S3.example.net:443/" },
        '"machines" has the first backups',
      ],
    ],
  },
);
