import { expect } from "chai";
import { TenantRounds } from "../../support/tenantRounds";

describe("Tenants who put the project's reserved names and attributes on their objects", () => {
  const rounds = new TenantRounds();

  it("gain no access to each other's data through backups, restore tests, restores and patching", async () => {
    expect(await rounds.wrongs(50, 40, 2)).to.deep.equal([]);
  });
});
