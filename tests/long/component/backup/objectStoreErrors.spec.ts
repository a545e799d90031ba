import { expect } from "chai";
import { type ObjectLockStore, useObjectLockStore } from "../../../support/backups/objectLockStore";
import { readFixture } from "../../../support/projectFiles";
import { ScriptSandbox } from "../../../support/scripts/scriptSandbox";
import { TestCa } from "../../../support/util/testCa";

const unknownKey = "the object store doesn't recognize the access key. Correct `accessKeyId`";
const wrongSecret = "the secret key does not match the access key. Correct `secretAccessKey`";
const wrongClock =
  "the clocks of this node and the object store differ by more than 15 minutes. Correct the clock that is wrong";

/** If a region is set, restic's first request gets an error response without a body, so the hint is less specific. */
const accessDenied =
  "the object store denied access. Correct the access key, or allow it to list, read, write and delete objects in the bucket";

/** A misconfiguration, and the hints for the errors of the AWS SDK and of restic. */
type Row = readonly [mistake: object, sdkHint: string, resticHint: string];

const common: readonly Row[] = [
  [{}, "nothing", "nothing"],
  [{ accessKeyId: "nobody" }, unknownKey, accessDenied],
  [{ secretAccessKey: "another-key" }, wrongSecret, accessDenied],
  [{ accessKeyId: "nobody", region: null }, unknownKey, unknownKey],
  [{ secretAccessKey: "another-key", region: null }, wrongSecret, wrongSecret],
  [{ clock: 7200 }, wrongClock, "nothing"],
  [{ clock: -7200 }, wrongClock, "nothing"],
];

describe("errors of real object stores", function () {
  this.timeout(300_000);
  const scripts = ScriptSandbox.forSuite("ruby", "restic");

  const expectHints = async (store: ObjectLockStore, access: object, rows: readonly Row[]) => {
    const { stdout, stderr } = await scripts.script('ruby -e "$TEXT"', "", {
      // Limits the retries of newer restic versions.
      OPENNEBULA_REACH_SECONDS: "10",
      TEXT: readFixture("store-answers.rb"),
      STORE: JSON.stringify({ ...store.bucket("copies"), ...access }),
      MISTAKES: JSON.stringify(rows.map(([mistake]) => mistake)),
    });
    expect(stdout, stderr).to.match(/^\[/);
    const [retention, ...hints] = JSON.parse(stdout) as [string, ...[string, string][]];
    for (const [index, [, sdkHint, resticHint]] of rows.entries()) {
      // Newer restic versions get the same details as the SDK.
      expect(hints[index]?.[1]).to.be.oneOf([resticHint, sdkHint]);
      expect(hints[index]?.[0]).to.equal(sdkHint);
    }
    expect(retention, stderr).to.equal("COMPLIANCE 60");
  };

  describe("SeaweedFS", () => {
    const store = useObjectLockStore(["weed"]);

    it("gets a hint for each misconfiguration, and never shortens a lock", async () => {
      const endpoint = store().endpoint.replace("http:", "https:");
      const noTls =
        "the object store does not use TLS at this address. Start `endpoint` with http://, or specify the TLS port";
      await expectHints(store(), {}, [...common, [{ endpoint }, noTls, noTls]]);
    });
  });

  describe("MinIO with a private CA", () => {
    const ca = new TestCa();
    const store = useObjectLockStore(["minio"], ca);

    it("gets a hint for each misconfiguration, and never shortens a lock", async () => {
      const unknownCa =
        "the object store's certificate is signed by an unknown CA. Set `caCertificate` to the CA certificate";
      const endpoint = store().endpoint.replace("https:", "http:");
      const region = "the bucket is in region eu-central-1. Set `region` accordingly";
      const badRequest = "the object store rejected the request. Check `region` and `endpoint`";
      await expectHints(store(), { caCertificate: ca.certificate }, [
        ...common,
        [{ region: null }, "nothing", "nothing"],
        [{ region: "eu-west-1" }, region, badRequest],
        [{ caCertificate: null }, unknownCa, unknownCa],
        [{ endpoint, caCertificate: null }, badRequest, badRequest],
      ]);
    });
  });
});
