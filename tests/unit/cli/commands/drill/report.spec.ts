import { expect } from "chai";
import {
  type DrillMeasurements,
  formatDrillReport,
  hasPassed,
} from "../../../../../cli/commands/drill/report";
import type { RestoredVm } from "../../../../../cli/lib/siteRestore/protocol";

const time = "2026-03-01T06:00:00Z";
const recovery = { priority: 20, startedAt: time, readyAt: time, rtoSeconds: 300 };

function measure(statuses: RestoredVm["status"][], name = "db"): DrillMeasurements {
  const backup = { bytes: 1, backupTime: time, backupAgeSeconds: 7200, copiedAt: time };
  const vms = statuses.map((status, id) => {
    const notes = { differences: [], missing: [], accepted: false, optedOut: false };
    return {
      id,
      name,
      status,
      reason: null,
      ...notes,
      host: "dr1",
      newId: id,
      ...backup,
      ...recovery,
    };
  });
  const tiers = [{ ...recovery, vms: vms.length, failed: 0, unresponsive: 0, rpoSeconds: 7200 }];
  const ok = !statuses.includes("failed");
  return {
    frontEnd: { backupTime: time, rpoSeconds: 240, rtoSeconds: 60 },
    result: { event: "result", ok, startedAt: time, finishedAt: time, seconds: 300, tiers, vms },
  };
}

describe("the report of a drill", () => {
  it("passes only if a VM was recovered and none has failed or stayed unresponsive", () => {
    expect(hasPassed(measure(["responding", "held", "skipped"]))).to.equal(true);
    expect(hasPassed(measure(["responding", "failed"]))).to.equal(false);
    expect(hasPassed(measure(["responding", "unresponsive"]))).to.equal(false);
    expect(hasPassed(measure(["skipped"]))).to.equal(false);
  });

  it("has the RPO and RTO of the front-end and of each tier", () => {
    const report = formatDrillReport("one", measure(["responding", "skipped"]));
    expect(report).to.contain("1 of 2 VMs recovered");
    expect(report).to.match(/^\| Front-end .*\| 4 min.* \| (1 min|60 s).* \|$/m);
    expect(report).to.match(/^\| Priority 20 \| 2 .*\| (2 h|120 min).* \| 5 min.* \|$/m);
  });

  it("keeps a VM's name inside its table cell", () => {
    const report = formatDrillReport("one", measure(["responding"], "a|b\n# c"));
    const row = report.trimEnd().split("\n").at(-1) ?? "";
    expect(row.split(/(?<!\\)\|/)).to.have.length(9);
  });
});
