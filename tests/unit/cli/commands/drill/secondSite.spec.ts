import { expect } from "chai";
import {
  checkOwnBackups,
  rejectFirstSiteBuckets,
} from "../../../../../cli/commands/drill/secondSite";
import { expectError } from "../../../../support/mocha/errors";

const locate = (bucket: string, endpoint = "https://s3.test") => ({ s3: { endpoint, bucket } });
const args = {
  restore: { repository: locate("first") },
  backup: { repository: locate("second"), password: "secret" },
  vmBackup: { copy: locate("second-copies") },
};

describe("A drill's check of the second site's own backups", () => {
  it("rejects the repository that the site restores from, and the first site's VM backups", () => {
    const vmBackup = { copy: locate("first", "https://s3.test/") };
    expectError(() => checkOwnBackups({ ...args, vmBackup }), "NotASecondSite");
    expectError(() => {
      rejectFirstSiteBuckets(args, ["https://s3.test/second"]);
    }, "NotASecondSite");
  });

  it("warns about missing backups and a generated password only", () => {
    expect(checkOwnBackups(args)).to.deep.equal([]);
    expect(checkOwnBackups({ restore: args.restore }).join()).to.contain("no backups");
    expect(
      checkOwnBackups({ ...args, backup: { repository: locate("second") } }).join(),
    ).to.contain("backup.password");
  });
});
