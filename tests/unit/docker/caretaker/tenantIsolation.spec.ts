import { expect } from "chai";
import { TenantIsolationCheck } from "../../../support/backups/tenantIsolation";
import { useTools } from "../../../support/mocha/tools";

describe("Tenants who put the project's reserved names and attributes on their objects", () => {
  useTools("gem:webrick", "qemu-img");
  const rounds = new TenantIsolationCheck();

  it("gain no access to each other's data through backups, restore tests, restores and patching", async () => {
    expect(await rounds.findViolations(50, 40, 2)).to.deep.equal([]);
  });
});
