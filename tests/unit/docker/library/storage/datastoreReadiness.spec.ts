import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The readiness check for the default datastore", () => {
  const scripts = ScriptSandbox.forSuite();

  for (const [condition, ps, query, code] of [
    ["the datastore hasn't been monitored yet", "echo 5", "echo '<TOTAL_MB>0</TOTAL_MB>'", 1],
    ["the datastore has been monitored", "echo 5", "echo '<TOTAL_MB>2048</TOTAL_MB>'", 0],
    ["the datastore was deleted", "echo 5", "false", 0],
    ["monitoring has timed out", "echo 60", "echo '<TOTAL_MB>0</TOTAL_MB>'", 0],
    ["oned runs in another container", "false", "echo '<TOTAL_MB>0</TOTAL_MB>'", 0],
  ] as const) {
    it(`${code === 0 ? "passes" : "fails"} if ${condition}`, async () => {
      const result = await scripts.script(`
        . $LIBRARY/load storage/readiness
        ps() { ${ps}; }
        ask_live() { ${query}; }
        is_datastore_monitored`);
      expect([result.code, result.stderr]).to.deep.equal([code, ""]);
    });
  }
});
