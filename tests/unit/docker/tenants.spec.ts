import { expect } from "chai";
import { TenantRounds } from "../../support/tenantRounds";

describe("Tenants who write our names and attributes into all that is theirs", () => {
  const rounds = new TenantRounds();

  it("get nothing of each other by backups, trials, restores and patches", async () => {
    expect(await rounds.wrongs(50, 40, 2)).to.deep.equal([]);
  });
});
