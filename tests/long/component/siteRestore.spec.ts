import { join } from "node:path";
import { expect } from "chai";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { runForOutput } from "../../support/util/runCommand";

const seconds = 900;

describe("A site restore with a fake oned", function () {
  this.timeout(seconds * 1000);
  useTools("ruby", "restic", "qemu-img");

  it("passes the cases in site_restore_test.rb", async () => {
    const test = join(projectRoot, "tests/long/component/site_restore_test.rb");
    expect(await runForOutput("ruby", [test], { seconds })).to.contain(" 0 errors, 0 skips");
  });
});
