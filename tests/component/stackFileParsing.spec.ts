import { expect } from "chai";
import { Scratch, temporaryFolder } from "../support/scratch";
import { ownReading, recordedReadings } from "../support/stackFiles";
import { writtenFiles } from "../support/writtenFiles";

// The long test suite checks these recordings against the engine, and rewrites them with UPDATE_SNAPSHOTS=1.
describe("stack configuration file parsing", () => {
  const recorded = recordedReadings();

  for (const [title, text] of Object.entries(writtenFiles)) {
    it(`matches the Pulumi engine for ${title}`, () => {
      const directory = new Scratch(temporaryFolder());
      directory.write("Pulumi.yaml", "name: a\nruntime: nodejs\n");
      directory.write("Pulumi.dev.yaml", text);
      expect(recorded).to.have.property(title);
      expect(ownReading(directory.path)).to.deep.equal(recorded[title]);
    });
  }
});
