import { expect } from "chai";
import { Library } from "../../support/library";

describe("An oned that doesn't take calls yet", () => {
  const scripts = Library.forChapter();

  const same = "7 ".repeat(20);
  // Every seven seconds: the newest driver, or "no" if that of hooks doesn't run; then the port is open.
  for (const [what, states, killed] of [
    ["is killed if its drivers have ended and it hasn't", "1 2 no no no no no", true],
    ["is killed if it has stopped to start drivers", same, true],
    [
      "lives while it starts one driver after the other",
      "1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20",
      false,
    ],
    ["lives while it reads a large database", "no no no no no no no", false],
    ["lives if a driver starts again", "1 no no 2 no no", false],
  ] as const) {
    it(what, async () => {
      const { stdout, stderr } = await scripts.script(`
        . $LIBRARY/load runtime/hanging
        states=(${states})
        port_open() { ((\${#states[@]} == 0)); }
        hook_driver_runs() { [[ $states != no ]]; }
        newest_driver() { echo "$states"; }
        pause() { states=("\${states[@]:1}"); ((SECONDS += 7)); }
        pkill() { echo "$@"; }
        end_hanging`);
      expect(stdout, stderr).to.equal(killed ? "-KILL -x oned\n" : "");
    });
  }
});
