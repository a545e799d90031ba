import { expect } from "chai";
import { exposesBackups } from "../../../../../components/backupReplication";
import { checkBackupExposure } from "../../../../../components/updateGuards/inputChanges/backup";
import { createUnknownOutput } from "../../../../support/pulumi/sdkInternals";
import { describeGuard } from "../describeGuard";

const endpoint = "https://s3.example.net";
const bucket = { endpoint, bucket: "backups", accessKeyId: "id-1" };
const other = { ...bucket, accessKeyId: "id-2" };
const withBuckets = (backup: object, vmBackup: object) => ({
  backup: { repository: { s3: { ...bucket, ...backup } } },
  vmBackup: { repository: { s3: { ...other, ...vmBackup } } },
});
const shared = withBuckets({}, {});
const separate = withBuckets({}, { bucket: "machines" });

describe("the front-end's backups", () => {
  for (const [title, args] of Object.entries({
    "the same bucket": shared,
    "the same endpoint with an explicit default port": withBuckets(
      {},
      { endpoint: "https://s3.example.net:443" },
    ),
    "the same endpoint in another spelling": withBuckets(
      {},
      { endpoint: "https://S3.Example.net./" },
    ),
    "the same endpoint with another scheme": withBuckets({}, { endpoint: "http://s3.example.net" }),
    "a regional endpoint of Amazon S3": withBuckets(
      { endpoint: undefined },
      { endpoint: "https://s3.eu-central-1.amazonaws.com" },
    ),
    "a prefix in the same bucket": withBuckets({}, { prefix: "machines" }),
    "a sibling prefix": withBuckets({ prefix: "one" }, { prefix: "machines" }),
    "the same key": withBuckets({}, { bucket: "machines", accessKeyId: "id-1" }),
  })) {
    it(`are exposed to hypervisors if vmBackup has ${title}`, () => {
      expect(exposesBackups(args)).to.equal(true);
    });
  }

  it("aren't reported as exposed if nothing is shared, or if a value is still unknown", () => {
    for (const args of [
      separate,
      withBuckets({}, { endpoint: "https://s3.other.example", accessKeyId: "id-1" }),
      withBuckets({}, { endpoint: "https://s3.example.net:9000" }),
      withBuckets({}, { bucket: createUnknownOutput }),
      { backup: {}, vmBackup: {} },
      { vmBackup: shared.vmBackup },
    ]) {
      expect(exposesBackups(args)).to.equal(false);
    }
  });
});

describeGuard("the backup exposure guard", checkBackupExposure, {
  rejects: [
    {
      code: "BackupsExposed",
      facts: ["backup.repository.s3: "],
      updates: [
        [undefined, shared],
        [separate, shared],
        [shared, shared],
        [undefined, { ...shared, restore: {} }],
      ],
    },
  ],
  accepts: [
    [shared, separate],
    [undefined, separate],
  ],
});
