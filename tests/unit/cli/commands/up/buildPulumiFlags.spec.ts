import { expect } from "chai";
import {
  getDisplayMode,
  getPreviewArgs,
  getUpdateArgs,
} from "../../../../../cli/commands/up/buildPulumiFlags";

const splitArgs = (line: string): string[] => line.split(" ").filter((arg) => arg !== "");

describe("flags forwarded to Pulumi", () => {
  for (const [line, display, preview, update] of [
    ["--yes", "summary", "", ""],
    ["-y -p 4", "summary", "--parallel 4", "--parallel 4"],
    ["--refresh --target urn:a", "summary", "--refresh --target urn:a", "--refresh --target urn:a"],
    ["--diff -yr", "details", "--diff --refresh", "--diff --refresh"],
    ["-mjustify", "summary", "--message=justify", "--message=justify"],
    ["-m --json", "summary", "--message=--json", "--message=--json"],
    ["--output json", "native", "--output json", "--output json"],
    ["--json=0 --show-sames", "details", "--json=0 --show-sames", "--json=0 --show-sames"],
    ["--diff=false", "summary", "--diff=false", "--diff=false"],
    ["--event-log a --message b", "summary", "--message b", "--event-log a --message b"],
    ["--event-log=a --continue-on-error", "summary", "", "--event-log=a --continue-on-error"],
    ["--json --yes", "native", "--json", "--json"],
  ] as const) {
    it(`splits "${line}" between preview and update, with the display mode ${display}`, () => {
      expect(getDisplayMode(splitArgs(line), false)).to.equal(display);
      expect(getPreviewArgs(splitArgs(line))).to.deep.equal(splitArgs(preview));
      const confirmation = ["--yes", "--skip-preview"];
      expect(getUpdateArgs(splitArgs(line))).to.deep.equal([...splitArgs(update), ...confirmation]);
    });
  }
});
