import { expect } from "chai";
import { Library } from "../../support/library";

describe("The first datastore", () => {
  const scripts = Library.forChapter();

  for (const [what, process, answer, code] of [
    ["isn't measured yet", "echo 5", "echo '<TOTAL_MB>0</TOTAL_MB>'", 1],
    ["is measured", "echo 5", "echo '<TOTAL_MB>2048</TOTAL_MB>'", 0],
    ["was deleted", "echo 5", "false", 0],
    ["can't be measured", "echo 60", "echo '<TOTAL_MB>0</TOTAL_MB>'", 0],
    ["is of an oned in another container", "false", "echo '<TOTAL_MB>0</TOTAL_MB>'", 0],
  ] as const) {
    it(`${code === 0 ? "doesn't keep" : "keeps"} oned from being ready: it ${what}`, async () => {
      const result = await scripts.script(`
        . $LIBRARY/load storage/room
        ps() { ${process}; }
        ask_live() { ${answer}; }
        is_measured`);
      expect([result.code, result.stderr]).to.deep.equal([code, ""]);
    });
  }
});
