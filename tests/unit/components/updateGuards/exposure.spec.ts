import { expect } from "chai";
import { exposedBackups } from "../../../../components/backupReplication";
import { checkExposure } from "../../../../components/updateGuards/exposure";
import { unknownUntilUpdate } from "../../../support/settle";
import { itSays } from "../../../support/updateSteps";

const endpoint = "https://s3.example.net";
const place = { endpoint, bucket: "backups", accessKeyId: "id-1" };
const other = { ...place, accessKeyId: "id-2" };
const at = (own: object, machines: object) => ({
  backup: { repository: { s3: { ...place, ...own } } },
  vmBackup: { repository: { s3: { ...other, ...machines } } },
});
const shared = at({}, {});
const apart = at({}, { bucket: "machines" });

describe("the front-end's backups", () => {
  for (const [what, args] of Object.entries({
    "the same bucket": shared,
    "a port that is the usual one": at({}, { endpoint: "https://s3.example.net:443" }),
    "capitals, a slash and a dot": at({}, { endpoint: "https://S3.Example.net./" }),
    "the other scheme": at({}, { endpoint: "http://s3.example.net" }),
    "another address of Amazon": at(
      { endpoint: undefined },
      { endpoint: "https://s3.eu-central-1.amazonaws.com" },
    ),
    "a folder of the bucket": at({}, { prefix: "machines" }),
    "a folder in the other one": at({ prefix: "one/own" }, { prefix: "one" }),
    "the same key": at({}, { bucket: "machines", accessKeyId: "id-1" }),
  })) {
    it(`are open to hypervisors if vmBackup has ${what}`, () => {
      expect(exposedBackups(args)).to.contain("opens with the key of vmBackup");
    });
  }

  it("are closed to them if nothing is shared, or that isn't known yet", () => {
    for (const args of [
      apart,
      at({ prefix: "one" }, { prefix: "one-machines" }),
      at({}, { endpoint: "https://s3.other.example", accessKeyId: "id-1" }),
      at({}, { endpoint: "https://s3.example.net:9000" }),
      at({}, { bucket: unknownUntilUpdate }),
      at({}, { prefix: unknownUntilUpdate }),
      { backup: {}, vmBackup: {} },
      { vmBackup: shared.vmBackup },
    ]) {
      expect(exposedBackups(args)).to.equal(undefined);
    }
  });
});

itSays("the front-end's backups after an update", checkExposure, {
  "give backup a bucket and a key of its own": [
    [undefined, shared],
    [apart, shared],
    [apart, { ...shared, restore: {} }],
  ],
  // Nobody can look for another bucket in an emergency, and those that were open before get a warning.
  "": [
    [shared, shared],
    [shared, apart],
    [undefined, apart],
    [undefined, { ...shared, restore: {} }],
  ],
});
