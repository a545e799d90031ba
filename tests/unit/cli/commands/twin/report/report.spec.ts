import { expect } from "chai";
import { forecastText, type Success } from "../../../../../../cli/commands/twin/report/report";

const now = new Date("2026-12-22T12:00:00Z");
const backup = { time: "2026-12-22T03:12:09Z", version: "7.2.0", seconds: 3 };
const same = (count: number) => ({ same: count, others: [] });
const success: Success = {
  version: "7.2.0",
  next: "7.4.0",
  backup,
  isCutOff: true,
  outage: 54.7,
  database: { seconds: 41.2, repaired: [], left: [] },
  compared: { vm: same(212), vn: same(37), user: same(1), host: same(8) },
  drivers: ["Your `vmm/kvm/migrate` differs from the new package's."],
  wayBack: 38.2,
};

describe("the forecast of an upgrade", () => {
  it("is one short text", () => {
    expect(forecastText(success, now)).to.equal(
      "7.2.0 → 7.4.0, tried on the backup of 03:12 UTC: database 41 s, nothing repaired. " +
        "212 machines, 37 networks and 1 user are unchanged. " +
        "Your `vmm/kvm/migrate` differs from the new package's. " +
        "The API will be away for about 55 s. Rollback tested: 38 s.",
    );
  });

  it("names what was repaired, what differs, and a way back that fails", () => {
    const text = forecastText(
      {
        ...success,
        backup: { ...backup, time: "2026-12-20T03:12:09Z" },
        isCutOff: false,
        database: { seconds: 0.2, repaired: ["Image 5"], left: ["VM 7"] },
        compared: { vm: { same: 1, others: ["web1 (MEMORY changed)"] }, host: same(8) },
        wayBack: "oned: it ended.",
      },
      now,
    );
    expect(text).to.contain("the backup of 2026-12-20 03:12 UTC: database 1 s, repaired: Image 5");
    expect(text).to.contain("not repaired: VM 7.");
    expect(text).to.contain("1 machine changed: web1 (MEMORY changed).");
    expect(text).to.contain("Rollback fails: oned: it ended.");
    expect(text).to.match(/NetworkPolicy closed it, if the cluster enforces those/);
    const closed = { ...success, isCutOff: false, isClosed: true };
    expect(forecastText(closed, now)).to.match(/NetworkPolicy closed it, and it had neither keys/);
  });

  it("says that several replicas are away for longer than the one of the copy", () => {
    expect(forecastText({ ...success, replicas: 3 }, now)).to.contain(
      "away for about 55 s, and up to a minute longer since it has 3 replicas.",
    );
  });

  it("says why an upgrade fails, and that the front-end runs on", () => {
    const failure = ["The database can't be upgraded: it is damaged."];
    const text = forecastText({ version: "7.2.0", backup, isCutOff: true, failure }, now);
    expect(text).to.equal(
      "The upgrade from 7.2.0 fails on the backup of 03:12 UTC. The database can't be upgraded: it is damaged. " +
        "Your front-end runs on, and nothing of it was changed.",
    );
  });
});
