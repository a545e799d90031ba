import { expect } from "chai";
import {
  formatUpgradeTest,
  type UpgradeSuccess,
} from "../../../../../cli/commands/upgradeTwin/report";

const now = new Date("2026-12-22T12:00:00Z");
const backup = { time: "2026-12-22T03:12:09Z", version: "7.2.0", seconds: 3 };
const unchanged = (count: number) => ({ same: count, others: [] });
const success: UpgradeSuccess = {
  version: "7.2.0",
  next: "7.4.0",
  backup,
  isCutOff: true,
  outage: 54.7,
  database: { seconds: 41.2, repaired: [], left: [] },
  compared: { vm: unchanged(212), vn: unchanged(37), user: unchanged(1), host: unchanged(8) },
  drivers: ["Your `vmm/kvm/migrate` differs from the packaged file."],
  wayBack: 38.2,
};

describe("upgrade test report", () => {
  it("summarizes a successful upgrade in one paragraph", () => {
    expect(formatUpgradeTest(success, now)).to.equal(
      "7.2.0 → 7.4.0, tested on the backup from 03:12 UTC: database 41 s, nothing repaired. " +
        "212 VMs, 37 networks and 1 user are unchanged. " +
        "Your `vmm/kvm/migrate` differs from the packaged file. " +
        "Expected API downtime: about 55 s. Rollback tested: 38 s.",
    );
  });

  it("lists repairs, changed objects, a failed rollback and weaker isolation", () => {
    const text = formatUpgradeTest(
      {
        ...success,
        backup: { ...backup, time: "2026-12-20T03:12:09Z" },
        isCutOff: false,
        database: { seconds: 0.2, repaired: ["Image 5"], left: ["VM 7"] },
        compared: { vm: { same: 1, others: ["web1 (MEMORY changed)"] }, host: unchanged(8) },
        wayBack: "oned: exited.",
      },
      now,
    );
    expect(text).to.contain(
      "the backup from 2026-12-20 03:12 UTC: database 1 s, repaired: Image 5",
    );
    expect(text).to.contain("not repaired: VM 7.");
    expect(text).to.contain("1 VM changed: web1 (MEMORY changed).");
    expect(text).to.contain("Rollback failed: oned: exited.");
    expect(text).to.match(/NetworkPolicy isolated it, provided that the cluster enforces/);
    const closed = { ...success, isCutOff: false, isClosed: true };
    expect(formatUpgradeTest(closed, now)).to.match(
      /NetworkPolicy isolated it\. The clone had no keys/,
    );
  });

  it("predicts a longer downtime for several replicas", () => {
    expect(formatUpgradeTest({ ...success, replicas: 3 }, now)).to.contain(
      "about 55 s, or longer with 3 replicas.",
    );
  });

  it("reports why an upgrade failed, and that the front-end is unaffected", () => {
    const failure = ["The database can't be upgraded: it is damaged."];
    const text = formatUpgradeTest({ version: "7.2.0", backup, isCutOff: true, failure }, now);
    expect(text).to.equal(
      "The upgrade from 7.2.0 failed on the backup from 03:12 UTC. The database can't be upgraded: it is damaged. " +
        "Your front-end is still running and wasn't modified.",
    );
  });
});
