import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("An oned that doesn't accept calls yet", () => {
  const scripts = ScriptSandbox.forSuite();

  const stuckDriver = "7 ".repeat(20);
  // One state per 7 seconds: the newest driver, or "no" if the hook driver isn't running. The port opens after the last
  // state.
  for (const [title, states, killed] of [
    ["is killed if its drivers have exited but oned hasn't", "1 2 no no no no no", true],
    ["is killed if it stops starting drivers", stuckDriver, true],
    [
      "keeps running while it starts its drivers one by one",
      "1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20",
      false,
    ],
    ["keeps running while it reads a large database", "no no no no no no no", false],
    ["keeps running if a driver restarts", "1 no no 2 no no", false],
  ] as const) {
    it(title, async () => {
      const { stdout, stderr } = await scripts.script(`
        . $LIBRARY/load runtime/watchdog
        states=(${states})
        port_open() { ((\${#states[@]} == 0)); }
        is_hook_driver_running() { [[ $states != no ]]; }
        get_newest_driver_pid() { echo "$states"; }
        pause() { states=("\${states[@]:1}"); ((SECONDS += 7)); }
        pkill() { echo "$@"; }
        kill_hung_oned`);
      expect(stdout, stderr).to.equal(killed ? "-KILL -x oned\n" : "");
    });
  }
});
