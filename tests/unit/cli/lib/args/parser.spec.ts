import { expect } from "chai";
import { parseCommandArguments } from "../../../../../cli/lib/args/parser";
import { flag, option } from "../../../../../cli/lib/args/spec";

describe("options that have the name of an npm setting", () => {
  const spec = {
    name: "sample",
    options: { prefix: option("PREFIX", ""), registry: option("HOST", ""), force: flag("") },
  };
  // npx exports its prefix, and the settings of .npmrc and of its own command line.
  const env = {
    npm_config_prefix: "/usr",
    npm_config_registry: "https://npm.example.net/",
    npm_config_force: "true",
  };

  it("aren't set by npm", () => {
    const parsed = parseCommandArguments(spec, [], env);
    expect(parsed).to.deep.equal({ force: false, help: false, positionals: [] });
  });

  it("are read from the command line", () => {
    const parsed = parseCommandArguments(spec, ["--prefix=a", "--registry=b", "--force"], env);
    expect(parsed).to.include({ prefix: "a", registry: "b", force: true });
  });
});
