import { expect } from "chai";
import { TenantIsolationCheck } from "../../../support/backups/tenantIsolation";

const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 1);
const firstSeed = Number(process.env["OPENNEBULA_TEST_SEED"] ?? 1);

describe("hundreds of tenants that use the component's reserved names and attributes", function () {
  this.timeout(600_000);
  const cloud = new TenantIsolationCheck();

  for (let seed = firstSeed; seed < firstSeed + rounds; seed++) {
    it(`never get each other's data, whichever VMs are restored (seed ${seed})`, async () => {
      expect(await cloud.findViolations(seed, 300, 30)).to.deep.equal([]);
    });
  }
});
