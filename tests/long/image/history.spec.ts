import { expect } from "chai";
import { BusyFrontEnd, type FrontEndOptions } from "../../image/busyFrontEnd";
import { serverEnvironment, startLastingServer } from "../../image/databaseServer";
import { someOf } from "../../support/chances";
import { needDocker } from "../../support/docker";
import { Remains } from "../../support/remains";
import { skipBecause } from "../../support/skip";
import { type Outcome, playHistories } from "../histories/histories";
import { disturbances } from "./disturbances";

const databases: Readonly<Record<string, FrontEndOptions>> = {
  SQLite: { megabytes: 512 },
  MariaDB: { database: { start: startLastingServer, environment: serverEnvironment } },
};

for (const [database, options] of Object.entries(databases)) {
  describe(`acknowledged writes with ${database}`, function () {
    this.timeout(24 * 3_600_000);
    let frontEnd: BusyFrontEnd;
    const remains = new Remains();

    before(async function () {
      await needDocker(this);
      if (options.database !== undefined && process.env["OPENNEBULA_TEST_ROUNDS"] === undefined) {
        skipBecause(
          this,
          "it includes a minute of database downtime; set OPENNEBULA_TEST_ROUNDS to run it",
        );
      }
      frontEnd = await BusyFrontEnd.begin(options);
      remains.add(() => frontEnd.end());
    });

    after(() => remains.remove());

    async function play(chance: () => number): Promise<Outcome> {
      const faults = disturbances.filter(({ fits }) => fits?.(frontEnd) ?? true);
      for (const { name, happen } of someOf(faults, faults.length, chance)) {
        process.stdout.write(`${name}\n`);
        await happen(frontEnd, chance());
        await frontEnd.history.advance(5);
        expect(await frontEnd.history.findLost(), name).to.deep.equal([]);
      }
      return { faults: faults.length };
    }

    it("survive every fault", () => playHistories(`writes to ${database}`, 1, play));
  });
}
