import { expect } from "chai";
import { TempDir, createTempDir } from "../../../support/util/tempDir";
import { parseConfigWithCli, readRecordedConfigs } from "../../../support/validation/configParsing";
import { configSamples } from "../../../support/validation/configSamples";

// The long test suite checks these recordings against the engine, and rewrites them with UPDATE_SNAPSHOTS=1.
describe("stack configuration file parsing", () => {
  const recorded = readRecordedConfigs();

  for (const [title, text] of Object.entries(configSamples)) {
    it(`matches the Pulumi engine for ${title}`, () => {
      const directory = new TempDir(createTempDir());
      directory.write("Pulumi.yaml", "name: a\nruntime: nodejs\n");
      directory.write("Pulumi.dev.yaml", text);
      expect(recorded).to.have.property(title);
      expect(parseConfigWithCli(directory.path)).to.deep.equal(recorded[title]);
    });
  }
});
