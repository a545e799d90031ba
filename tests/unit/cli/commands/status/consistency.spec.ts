import { expect } from "chai";
import { agreementLines, lastAgreement } from "../../../../../cli/commands/status/consistency";

const pod = { apiVersion: "v1", kind: "Pod", name: "one-0", namespace: "one" };
const time = "2026-01-02T03:04:05Z";
const now = Date.parse(time) + 3_600_000;

describe("status, the last comparison with hypervisors", () => {
  async function lines(said: object | string): Promise<(string | undefined)[] | undefined> {
    const answer = typeof said === "string" ? said : JSON.stringify(said);
    const found = await lastAgreement({ exec: () => Promise.resolve(answer) }, pod);
    return found && agreementLines(found, now).filter(Boolean);
  }

  it("is one line where they agree", async () => {
    expect(await lines({ time, findings: [] })).to.deep.equal([
      "OpenNebula and its hypervisors agree, 1 h ago",
    ]);
  });

  it("names each danger, and the hypervisors that weren't compared", async () => {
    const findings = [
      { severity: "wrong", sentence: "shop3 runs." },
      { severity: "danger", sentence: "web7 runs twice." },
    ];
    const notCompared = [{ host: "kvm9", reason: "is silent" }];
    expect(await lines({ time, findings, notCompared, error: "oned is silent" })).to.deep.equal([
      "1 danger, 1 wrong; npx opennebula-kubernetes check says what to do, 1 h ago",
      "danger: web7 runs twice.",
      "not compared: kvm9",
      "the last comparison failed: oned is silent",
    ]);
  });

  it("says after a restore that nothing acts by itself, before the first comparison too", async () => {
    expect(await lines({ unknown: "the database is old: kvm2 is off" })).to.deep.equal([
      "nothing starts or moves by itself, since the database is old: kvm2 is off",
      "never compared",
    ]);
  });

  it("names machines that stay off after a restore, with the command that starts them", async () => {
    const finding = {
      id: "left-off-3",
      severity: "lost",
      sentence: "web is off.",
      advice: "Start it.",
    };
    expect(await lines({ time, findings: [finding] })).to.include("web is off. Start it.");
    const findings = Array.from({ length: 7 }, () => finding);
    expect(await lines({ time, findings })).to.include("and 2 more that stay off");
  });

  it("is left out with an image of a former release", async () => {
    expect(await lines("")).to.equal(undefined);
    const exec = () => Promise.reject(new Error("No such file"));
    expect(await lastAgreement({ exec }, pod)).to.equal(undefined);
  });
});
