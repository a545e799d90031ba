import { expect } from "chai";
import {
  formatConsistencyStatus,
  readConsistencyStatus,
} from "../../../../../cli/commands/status/consistency";

const pod = { apiVersion: "v1", kind: "Pod", name: "one-0", namespace: "one" };
const time = "2026-01-02T03:04:05Z";
const now = Date.parse(time) + 3_600_000;

describe("status: consistency check", () => {
  async function format(result: object | string): Promise<(string | undefined)[] | undefined> {
    const output = typeof result === "string" ? result : JSON.stringify(result);
    const status = await readConsistencyStatus({ exec: () => Promise.resolve(output) }, pod);
    return status && formatConsistencyStatus(status, now).filter(Boolean);
  }

  it("prints one line if there are no findings", async () => {
    expect(await format({ time, findings: [] })).to.deep.equal([
      "OpenNebula is consistent with its hosts, 1 h ago",
    ]);
  });

  it("lists each critical finding and the skipped hosts", async () => {
    const findings = [
      { severity: "wrong", sentence: "shop3 runs." },
      { severity: "danger", sentence: "web7 runs twice." },
    ];
    const notCompared = [{ host: "kvm9", reason: "is silent" }];
    expect(await format({ time, findings, notCompared, error: "oned is silent" })).to.deep.equal([
      "1 danger, 1 wrong (run npx opennebula-kubernetes check for details), 1 h ago",
      "danger: web7 runs twice.",
      "not checked: kvm9",
      "the last check failed: oned is silent",
    ]);
  });

  it("reports that automatic actions are suspended after a restore, even before the first check", async () => {
    expect(await format({ unknown: "the database is old: kvm2 is off" })).to.deep.equal([
      "automatic VM starts and migrations are suspended because the database is old: kvm2 is off",
      "never checked",
    ]);
  });

  it("lists the VMs that remain off after a restore, with a hint", async () => {
    const finding = {
      id: "left-off-3",
      severity: "lost",
      sentence: "web is off.",
      advice: "Start it.",
    };
    expect(await format({ time, findings: [finding] })).to.include("web is off. Start it.");
    const findings = Array.from({ length: 7 }, () => finding);
    expect(await format({ time, findings })).to.include("and 2 more VMs that remain off");
  });

  it("is omitted before the first check", async () => {
    expect(await format("")).to.equal(undefined);
    const exec = () => Promise.reject(new Error("No such file"));
    expect(await readConsistencyStatus({ exec }, pod)).to.equal(undefined);
  });
});
