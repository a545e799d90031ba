import { expect } from "chai";
import {
  getDisplayMode,
  getPreviewArgs,
  getUpdateArgs,
  parseUpOptions,
} from "../../../../../cli/commands/up/options";
import { expectError } from "../../../../support/mocha/errors";

function splitArgs(line: string): string[] {
  return line.split(" ").filter((arg) => arg !== "");
}

describe("parseUpOptions", () => {
  for (const [args, stack, options] of [
    ["", undefined, ""],
    ["--yes --skip-preview", undefined, "--yes --skip-preview"],
    ["--stack live --diff", "live", "--diff"],
    ["--diff --stack=live", "live", "--diff"],
    ["-s live --target urn:a", "live", "--target urn:a"],
    ["--target urn:a --local-state --stack org/project/live", "org/project/live", "--target urn:a"],
  ] as const) {
    it(`extracts the stack from "${args}" and forwards the other flags`, () => {
      const parsed = parseUpOptions("up", splitArgs(args));
      expect(parsed).to.deep.include({ command: "up", stack, options: splitArgs(options) });
      expect(parsed.localState).to.equal(args.includes("--local-state"));
    });
  }

  for (const [args, options, isAgreed, skipsPreview] of [
    ["-mtypo", "--message=typo", false, false],
    ["-mfixes", "--message=fixes", false, false],
    ["-m -y", "--message=-y", false, false],
    ["--message --skip-preview", "--message=--skip-preview", false, false],
    ["-m -config", "--message=-config", false, false],
    ["-typo", "--target=ypo", false, false],
    ["-zy", "-zy", false, false],
    ["-yfm text", "--yes --skip-preview --message text", true, true],
    ["--yes=1", "--yes", true, false],
    ["-y=false", "--yes=false", false, false],
    ["--yes --yes=false", "--yes=false", false, false],
    ["-- --yes", "--yes", true, false],
    ["--of-a-later-release 3 -y", "--of-a-later-release 3 --yes", true, false],
  ] as const) {
    it(`parses "${args}" as Pulumi does`, () => {
      expect(parseUpOptions("up", splitArgs(args))).to.deep.include({
        stack: undefined,
        options: splitArgs(options),
        isApproved: isAgreed,
        skipsPreview,
      });
    });
  }

  it("reads the PULUMI_OPTION_* variables that decide what is deleted, unless flags override them", () => {
    const env = { PULUMI_OPTION_PREVIEW_ONLY: "TRUE", PULUMI_OPTION_TARGET: 'urn:a,"urn:b,c"' };
    expect(parseUpOptions("destroy", [], env)).to.deep.include({
      isPreview: true,
      options: ["--preview-only", "--target=urn:a", "--target=urn:b,c"],
    });
    expect(
      parseUpOptions("destroy", splitArgs("--preview-only=false -turn:d"), env),
    ).to.deep.include({
      isPreview: false,
      options: ["--preview-only=false", "--target=urn:d"],
    });
  });

  // Without " -- ", npm consumes the options. The command gets environment variables and the remaining arguments.
  for (const [args, code, fact] of [
    ["--stack", "OptionMissingArgument", "--stack"],
    ["--stack --yes", "OptionMissingArgument", "--stack"],
    ["--stack=", "OptionMissingArgument", "--stack"],
    ["live", "ExcessArguments", "--stack live"],
    ["--show-sames live", "ExcessArguments", "--stack live"],
    ["-yc kubernetes:context=other", "UnsupportedOption", "--config"],
    ["-yC../other", "UnsupportedOption", "--cwd"],
    ["--config kubernetes:context=other", "UnsupportedOption", "--config"],
    ["--config-file other.yaml", "UnsupportedOption", "--config-file"],
    ["-c a=b", "UnsupportedOption", "--config"],
    ["--cwd ../other", "UnsupportedOption", "--cwd"],
    ["--override-env a=b", "UnsupportedOption", "--override-env"],
  ] as const) {
    it(`rejects "${args}" with ${code}`, () => {
      expect(expectError(() => parseUpOptions("up", splitArgs(args)), code).message).to.contain(
        fact,
      );
    });
  }
});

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
