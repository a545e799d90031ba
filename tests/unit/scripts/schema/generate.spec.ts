import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { packageRoot } from "../../../../components/util";
import { readSchemaFromSources } from "../../../../scripts/schema/generate";
import { fetchPluginSchema } from "../../../support/pulumi/pluginSchema";
import { runForOutput } from "../../../support/util/runCommand";

describe("schema.json", () => {
  const before = process.cwd();

  afterEach(() => {
    process.chdir(before);
  });

  it("is up to date; `npm run schema` regenerates it", async function () {
    this.timeout(120_000);
    // Next to Pulumi.yaml, the analyzer would treat the package as a program.
    process.chdir(tmpdir());
    const committed = readFileSync(join(packageRoot(), "schema.json"), "utf8");
    expect(JSON.parse(await readSchemaFromSources())).to.deep.equal(JSON.parse(committed));
  });

  it("is served by a clone too, without the package names and the download URL of a release", async () => {
    const runner = require.resolve("@pulumi/pulumi/cmd/run-plugin");
    const args = [runner, packageRoot(), "127.0.0.1:1"];
    const served = JSON.parse(await fetchPluginSchema(process.execPath, args, tmpdir())) as object;
    const committed = readFileSync(join(packageRoot(), "schema.json"), "utf8");
    const { resources, types } = JSON.parse(committed) as Record<string, object>;
    expect(served).to.deep.include({ resources, types });
    expect(served).not.to.have.any.keys("namespace", "pluginDownloadURL");
    expect(served).not.to.have.nested.property("language.go.importBasePath");
  });

  it("isn't served to a program that loads a clone by its path", async () => {
    const script = "Object.keys(require(process.argv[1])).join()";
    const exported = await runForOutput(process.execPath, ["--print", script, packageRoot()]);
    expect(exported.split(",")).to.include("OpenNebula");
  });
});
