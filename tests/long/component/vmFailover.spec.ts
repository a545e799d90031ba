import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../../support/projectFiles";
import { ScriptSandbox } from "../../support/scripts/scriptSandbox";
import { runForOutput } from "../../support/util/runCommand";

const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 1);
const seconds = 3600 * rounds;

describe("VM failover in many random clouds", function () {
  this.timeout(seconds * 1000);
  const scripts = ScriptSandbox.forSuite("ruby");

  for (const [scenario, clouds] of [
    ["dying", 15],
    ["leased", 25],
  ] as const) {
    it(`never runs a VM twice with ${scenario} hosts`, async () => {
      const fixture = join(projectRoot, `tests/fixtures/${scenario}-hosts.rb`);
      const script = `LIBRARY=/usr/local/lib/opennebula-kubernetes ruby "$FIXTURE" 8 ${8 + clouds * rounds}`;
      const { stdout, stderr } = await scripts.script(script, "", { FIXTURE: fixture }, seconds);
      expect(stderr).to.equal("");
      expect(stdout).to.contain('"recovered":');
    });
  }

  for (const [file, clouds] of [
    ["recoveries", 30],
    ["former_keys", 40],
    ["interruptions", 1],
  ] as const) {
    it(`keeps the invariants of tests/caretaker/${file}_test.rb`, async () => {
      const env = { ...process.env, SEEDS: String(clouds * rounds), STEP: "1" };
      const test = join(projectRoot, `tests/caretaker/${file}_test.rb`);
      expect(await runForOutput("ruby", [test], { env, seconds })).to.contain(
        " 0 failures, 0 errors",
      );
    });
  }
});
