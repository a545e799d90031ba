import { expect } from "chai";
import { readFixture } from "../../../../support/projectFiles";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("VM backup processing", function () {
  this.timeout(100_000);
  const scripts = ScriptSandbox.forSuite("ruby", "gem:nokogiri");

  it("scales linearly with the number of backups", async () => {
    const variables = { TEXT: readFixture("many-backups.rb"), COUNTS: "[1000, 3000]" };
    const { stdout, stderr } = await scripts.script('ruby -e "$TEXT"', "", variables);
    expect(stdout, stderr).to.match(/^\[/);
    const [few = [], many = []] = JSON.parse(stdout) as (readonly [number, number])[][];
    for (const [index, [comparisons]] of many.entries()) {
      expect(comparisons).to.be.at.most(4 * (few[index]?.[0] ?? 0));
    }
  });
});
