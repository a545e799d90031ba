import { expect } from "chai";
import {
  generateUpdateSequence,
  runUpdateSequence,
} from "../../support/updateModel/updateSequences";

const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 20);
const firstSeed = Number(process.env["OPENNEBULA_TEST_SEED"] ?? 1000);

describe("random sequences of input changes", function () {
  this.timeout(rounds * 60_000);

  it(`lose no data (first seed ${String(firstSeed)})`, async () => {
    for (let seed = firstSeed; seed < firstSeed + rounds; seed += 1) {
      const { log, broken } = await runUpdateSequence(generateUpdateSequence(seed));
      expect(broken, `OPENNEBULA_TEST_SEED=${String(seed)}\n${log.join("\n")}`).to.deep.equal([]);
    }
  });
});
