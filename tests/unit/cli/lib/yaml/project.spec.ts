import { expect } from "chai";
import { readProject } from "../../../../../cli/lib/yaml/project";
import { useTempDir } from "../../../../support/util/tempDir";

describe("readProject", () => {
  const directory = useTempDir();

  it("keeps the runtime options that only the language host reads", () => {
    const runtime = "{ name: yaml, options: { compiler: cue export } }";
    directory.write("Pulumi.yaml", `name: cloud\nruntime: ${runtime}\n`);
    expect(readProject(directory.path).rawOptions).to.deep.equal({ compiler: "cue export" });
  });
});
