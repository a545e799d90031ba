import { expect } from "chai";
import { TenantIsolationCheck } from "../../../support/backups/tenantIsolation";

describe("Tenants who put the project's reserved names and attributes on their objects", () => {
  const rounds = new TenantIsolationCheck();

  it("gain no access to each other's data through backups, restore tests, restores and patching", async () => {
    expect(await rounds.findViolations(50, 40, 2)).to.deep.equal([]);
  });
});
