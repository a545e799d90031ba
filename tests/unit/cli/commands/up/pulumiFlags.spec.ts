import { expect } from "chai";
import {
  displayFor,
  optionsForPreview,
  optionsForUpdate,
} from "../../../../../cli/commands/up/pulumiFlags";

const words = (line: string): string[] => line.split(" ").filter((word) => word !== "");

describe("options that up passes on", () => {
  for (const [line, display, preview, update] of [
    ["--yes", "words", "", ""],
    ["-y -p 4", "words", "--parallel 4", "--parallel 4"],
    ["--refresh --target urn:a", "words", "--refresh --target urn:a", "--refresh --target urn:a"],
    ["--diff -yr", "rows", "--diff --refresh", "--diff --refresh"],
    ["-mjustify", "words", "--message=justify", "--message=justify"],
    ["-m --json", "words", "--message=--json", "--message=--json"],
    ["--output json", "pulumi", "--output json", "--output json"],
    ["--json=0 --show-sames", "rows", "--json=0 --show-sames", "--json=0 --show-sames"],
    ["--diff=false", "words", "--diff=false", "--diff=false"],
    ["--event-log a --message b", "words", "--message b", "--event-log a --message b"],
    ["--event-log=a --continue-on-error", "words", "", "--event-log=a --continue-on-error"],
    ["--json --yes", "pulumi", "--json", "--json"],
  ] as const) {
    it(`are split for "${line}", which ${display} show`, () => {
      expect(displayFor(words(line), false)).to.equal(display);
      expect(optionsForPreview(words(line))).to.deep.equal(words(preview));
      const answered = ["--yes", "--skip-preview"];
      expect(optionsForUpdate(words(line))).to.deep.equal([...words(update), ...answered]);
    });
  }
});
