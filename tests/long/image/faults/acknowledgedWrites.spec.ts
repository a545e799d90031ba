import { expect } from "chai";
import { BusyFrontEnd, type FrontEndOptions } from "../../../image/support/busyFrontEnd";
import { mariaDbEnvironment, startPersistentMariaDb } from "../../../image/support/mariaDb";
import { requireDocker } from "../../../support/image/docker";
import { Cleanup } from "../../../support/mocha/cleanup";
import { sampleRandom } from "../../../support/util/random";
import { type Outcome, runScenarios } from "../../histories/scenarioRunner";
import { frontEndFaults } from "./frontEndFaults";

const databases: Readonly<Record<string, FrontEndOptions>> = {
  SQLite: { megabytes: 512 },
  MariaDB: { database: { start: startPersistentMariaDb, environment: mariaDbEnvironment } },
};

for (const [database, options] of Object.entries(databases)) {
  describe(`acknowledged writes with ${database}`, function () {
    this.timeout(24 * 3_600_000);
    let frontEnd: BusyFrontEnd;
    const remains = new Cleanup();

    before(async function () {
      await requireDocker(this);
      frontEnd = await BusyFrontEnd.start(options);
      remains.add(() => frontEnd.remove());
    });

    after(() => remains.run());

    async function play(chance: () => number): Promise<Outcome> {
      const faults = frontEndFaults.filter(({ appliesTo }) => appliesTo?.(frontEnd) ?? true);
      for (const { name, inject } of sampleRandom(faults, faults.length, chance)) {
        process.stdout.write(`${name}\n`);
        await inject(frontEnd, chance());
        await frontEnd.waitForWrites(5);
        expect(await frontEnd.writers.findLost(), name).to.deep.equal([]);
      }
      return { faults: faults.length };
    }

    it("survive every fault", () => runScenarios(`writes to ${database}`, 1, play));
  });
}
