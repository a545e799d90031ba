import { expect } from "chai";
import { readRequest } from "../../../../../cli/commands/up/options";

function words(line: string): string[] {
  return line.split(" ").filter((word) => word !== "");
}

describe("the command line of up, preview, refresh and destroy", () => {
  for (const [given, stack, options] of [
    ["", undefined, ""],
    ["--yes --skip-preview", undefined, "--yes --skip-preview"],
    ["--stack live --diff", "live", "--diff"],
    ["--diff --stack=live", "live", "--diff"],
    ["-s live --target urn:a", "live", "--target urn:a"],
    ["--target urn:a --local-state --stack org/project/live", "org/project/live", "--target urn:a"],
  ] as const) {
    it(`takes the stack from "${given}" and leaves the rest to Pulumi`, () => {
      const request = readRequest("up", words(given));
      expect(request).to.deep.include({ command: "up", stack, options: words(options) });
      expect(request.localState).to.equal(given.includes("--local-state"));
    });
  }

  for (const [given, options, isAgreed, skipsPreview] of [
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
    it(`reads "${given}" as Pulumi does`, () => {
      expect(readRequest("up", words(given))).to.deep.include({
        stack: undefined,
        options: words(options),
        isAgreed,
        skipsPreview,
      });
    });
  }

  it("reads the PULUMI_OPTION_* variables that decide what is deleted, unless flags override them", () => {
    const env = { PULUMI_OPTION_PREVIEW_ONLY: "TRUE", PULUMI_OPTION_TARGET: 'urn:a,"urn:b,c"' };
    expect(readRequest("destroy", [], env)).to.deep.include({
      isPreview: true,
      options: ["--preview-only", "--target=urn:a", "--target=urn:b,c"],
    });
    expect(readRequest("destroy", words("--preview-only=false -turn:d"), env)).to.deep.include({
      isPreview: false,
      options: ["--preview-only=false", "--target=urn:d"],
    });
  });

  // Without " -- " npm takes options for its own: the command gets variables, and what npm takes for arguments.
  for (const [typed, left, variables, stack, options] of [
    ["--local-state", "", { local_state: "true" }, undefined, ""],
    ["--stack=live --diff", "", { stack: "live", diff: "true" }, "live", "--diff"],
    ["--stack live --diff", "live", { stack: "true", diff: "true" }, "live", "--diff"],
    ["--target=a --target=b", "", { target: "a\n\nb" }, undefined, "--target=a --target=b"],
    ["--skip-preview", "", { skip_preview: "true" }, undefined, "--skip-preview"],
    ["--no-refresh", "", { refresh: "" }, undefined, "--refresh=false"],
    ["--stack=a -- --stack b", "--stack b", { stack: "a" }, "b", ""],
    ["(yes=true in .npmrc)", "", { yes: "true" }, undefined, ""],
  ] as const) {
    it(`takes "${typed}" from npm`, () => {
      const env = Object.fromEntries(
        Object.entries(variables).map(([name, value]) => [`npm_config_${name}`, value]),
      );
      const request = readRequest("up", words(left), env);
      expect(request).to.deep.include({ stack, options: words(options) });
      expect(request.localState).to.equal(typed === "--local-state");
    });
  }

  for (const [given, message] of [
    ["--stack", "--stack has no value"],
    ["--stack --yes", "--stack has no value"],
    ["--show-sames live", "write --stack live if it is a stack"],
    ["-yc kubernetes:context=other", "--config isn't passed on"],
    ["-yC../other", "--cwd isn't passed on"],
    ["--stack=", "--stack has no value"],
    ["live", "write --stack live if it is a stack"],
    ["--config kubernetes:context=other", "--config isn't passed on"],
    ["--config-file other.yaml", "--config isn't passed on"],
    ["-c a=b", "--config isn't passed on"],
    ["--cwd ../other", "--cwd isn't passed on"],
    ["--override-env a=b", "--override-env isn't passed on"],
  ] as const) {
    it(`refuses "${given}"`, () => {
      expect(() => readRequest("up", given.split(" "))).to.throw(message);
    });
  }

  it("refuses two options that npm has parted from their values", () => {
    const env = { npm_config_stack: "true", npm_config_target: "true" };
    expect(() => readRequest("up", ["live", "urn:a"], env)).to.throw('Put " -- " before');
  });
});
