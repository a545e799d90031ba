import { expect } from "chai";
import { flag } from "../../../../../cli/lib/args/spec";
import { jsonOption, parseStackOptions } from "../../../../../cli/lib/pulumi/options";
import { FakePulumiCli } from "../../../../support/cli/fakePulumiCli";
import { useTempDir } from "../../../../support/util/tempDir";

describe("parseStackOptions", () => {
  const scratch = useTempDir();
  const options = {
    json: jsonOption,
    repair: flag("repairs"),
    yes: flag("asks nothing"),
  };

  function read(
    line = "",
    env: NodeJS.ProcessEnv = {},
  ): ReturnType<typeof parseStackOptions<typeof options>> {
    const args = line === "" ? [] : line.split(" ");
    scratch.write("Pulumi.yaml", 'name: a\nruntime: nodejs\nrequiredPulumiVersion: ">=3"\n');
    const pulumi = new FakePulumiCli();
    pulumi.selected = env["SELECTED"];
    const execOptions = { cwd: scratch.path, env };
    return parseStackOptions({ name: "status", options }, args, {
      execOptions,
      pulumi,
    });
  }

  it("prefers --stack to the selected stack", async () => {
    expect(await read("--stack live --json")).to.deep.include({ stack: "live", json: true });
    expect(await read("--stack=live", { SELECTED: "next" })).to.deep.include({ stack: "live" });
    expect(await read("", { SELECTED: "next" })).to.deep.include({ stack: "next", json: false });
  });

  it("falls back to the project's only stack, and otherwise to dev", async () => {
    expect(await read()).to.deep.include({ stack: "dev", requiredEngine: ">=3" });
    scratch.write("Pulumi.live.yaml");
    expect(await read()).to.deep.include({ stack: "live" });
    scratch.write("Pulumi.next.yaml");
    expect(await read()).to.deep.include({ stack: "dev" });
  });
});
