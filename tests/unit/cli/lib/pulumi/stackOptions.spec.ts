import { expect } from "chai";
import { flag } from "../../../../../cli/lib/args/commandSpec";
import { jsonOption, readOptions } from "../../../../../cli/lib/pulumi/stackOptions";
import { PulumiStub } from "../../../../support/pulumiStub";
import { scratchForEach } from "../../../../support/scratch";

describe("what verbs are asked that read a stack", () => {
  const folder = scratchForEach();
  const options = {
    json: jsonOption,
    repair: flag("repairs"),
    yes: flag("asks nothing"),
  };

  function read(
    line = "",
    env: NodeJS.ProcessEnv = {},
  ): ReturnType<typeof readOptions<typeof options>> {
    const args = line === "" ? [] : line.split(" ");
    folder.write("Pulumi.yaml", 'name: a\nruntime: nodejs\nrequiredPulumiVersion: ">=3"\n');
    const pulumi = new PulumiStub();
    pulumi.selected = env["SELECTED"];
    const place = { folder: folder.path, env };
    return readOptions({ verb: "status", options }, args, { place, pulumi });
  }

  it("is about the stack that is named, else the selected one", async () => {
    expect(await read("--stack live --json")).to.deep.include({ stack: "live", json: true });
    expect(await read("--stack=live", { SELECTED: "next" })).to.deep.include({ stack: "live" });
    expect(await read("", { SELECTED: "next" })).to.deep.include({ stack: "next", json: false });
  });

  it("is about the project's only stack where none is selected, else about dev", async () => {
    expect(await read()).to.deep.include({ stack: "dev", requiredEngine: ">=3" });
    folder.write("Pulumi.live.yaml");
    expect(await read()).to.deep.include({ stack: "live" });
    folder.write("Pulumi.next.yaml");
    expect(await read()).to.deep.include({ stack: "dev" });
  });

  it("has the options that npm took for its own", async () => {
    const env = { npm_config_stack: "true", npm_config_json: "true" };
    const options = await read("--program bin/stack/index.js live", env);
    expect(options).to.deep.include({ stack: "live", json: true });
    expect(options?.program).to.equal(folder.at("bin/stack/index.js"));
  });

  it("takes no agreement from `npx --yes`, and nothing that .npmrc switches off", async () => {
    const { yes } = (await read("--repair", { npm_config_yes: "true" })) ?? {};
    expect(yes).to.equal(false);
    const off = { npm_config_json: "", npm_config_yes: "" };
    expect(await read("", off)).to.deep.include({ json: false });
  });
});
