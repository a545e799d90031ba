import { expect } from "chai";
import {
  generateUpdateSequence,
  runUpdateSequence,
} from "../../support/updateModel/updateSequences";

const seconds = Number(process.env["OPENNEBULA_TEST_SECONDS"] ?? 300);
const firstSeed = Number(process.env["OPENNEBULA_TEST_SEED"] ?? Date.now() % 1_000_000);

describe("random sequences of input changes", function () {
  this.timeout((seconds + 60) * 1000);

  it(`lose no data (first seed ${String(firstSeed)})`, async () => {
    const deadline = performance.now() + seconds * 1000;
    for (let seed = firstSeed; performance.now() < deadline; seed += 1) {
      const { log, broken } = await runUpdateSequence(generateUpdateSequence(seed));
      expect(broken, `OPENNEBULA_TEST_SEED=${String(seed)}\n${log.join("\n")}`).to.deep.equal([]);
    }
  });
});
