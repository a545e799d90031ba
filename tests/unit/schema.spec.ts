import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { packageRoot } from "../../components/util";
import { readSchemaFromSources } from "../../scripts/schema/generate";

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
});
