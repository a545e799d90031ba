import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { prove } from "../../../../../cli/commands/check/smokeTest";
import { findingsIn } from "../../../../../cli/lib/frontend/checkFindings";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { temporaryFolder } from "../../../../support/scratch";

const compared = { machines: 12, hypervisors: 2, findings: [], notCompared: [] };
const answer = (...results: JsonObject[]): JsonObject => ({
  ...{ version: 1, time: "2026-01-02T03:04:05Z", opennebula: "7.4.0", seconds: 90 },
  steps: [{ title: "A virtual machine starts", results }],
});
const works = { subject: "kvm1", state: "proven", text: "runs", seconds: 3.5 };
const fails = { subject: "kvm2", state: "failed", text: "has *no*\nroom", seconds: 9 };
const left = { subject: null, state: "impossible", text: "no backups", seconds: null };

describe("the page about a cloud that was tried", () => {
  async function written(found: JsonObject, ...results: JsonObject[]) {
    const folder = temporaryFolder();
    const said: string[] = [];
    const say = (text: string): void => void said.push(text);
    const ask = (): Promise<JsonObject> => Promise.resolve(answer(...results));
    const outputs = { say, hear: () => undefined };
    const { isGood } = await prove(ask, "one", findingsIn(found), folder, outputs);
    const text = readFileSync(join(folder, "one-works-2026-01-02.md"), "utf8");
    const json = readFileSync(join(folder, "one-works-2026-01-02.json"), "utf8");
    return { text, json: JSON.parse(json) as JsonObject, isGood, said: said.join("") };
  }

  it("says in words what works, and what couldn't be tried", async () => {
    const { text, json, isGood } = await written(compared, works, left);
    expect(isGood).to.equal(true);
    expect(text).to.contain("**Yes: 1 of 1 tests passed. 1 couldn't be tried here.**");
    expect(text).to.contain("- ✅ kvm1 runs (3.5 s)\n- ➖ not tried: no backups\n");
    expect(text).to.contain("Tried on 2026-01-02 03:04 UTC");
    expect(json["frontEnd"]).to.equal("one");
  });

  it("says what fails, and takes no text for markup", async () => {
    const finding = { severity: "danger", sentence: "<b>web7</b> runs twice." };
    const { text, isGood, said } = await written(
      { ...compared, findings: [finding] },
      works,
      fails,
    );
    expect(isGood).to.equal(false);
    expect(text).to.contain("- ❌ kvm2 has \\*no\\* room\n");
    expect(text).to.contain("- ❌ danger: \\<b\\>web7\\</b\\> runs twice.");
    expect(said).to.contain("No, not all of it: 1 of 2 tests passed. OpenNebula and");
  });
});
