import { expect } from "chai";
import {
  powerRoles,
  recoveryPlan,
  recoveryWarnings,
} from "../../../../../components/hypervisors/fencing/settings";
import { itJudges } from "../../../../support/ruleTable";
import { valueOf } from "../../../../support/settle";

const redfish = "https://kvm1-bmc.example.net";

itJudges("a recovery", (recovery) => ({ recovery }), {
  allowed: [{}, { lease: true }, { silenceSeconds: 30, user: "fence", password: "canary" }],
  refused: [
    [{ silenceSeconds: 1 }, "recovery.silenceSeconds: 1 is not a time of silence"],
    [{ password: "can\nary" }, "recovery.password: the value (not shown) has control characters"],
  ],
});

itJudges("a power control", (powerControl) => ({ hypervisors: [{ name: "kvm1", powerControl }] }), {
  allowed: [
    { redfish, user: "fence", password: "canary", checkCertificate: false },
    { ipmi: "192.0.2.9", user: "fence" },
    { agent: "fence_apc", options: { ip: "192.0.2.9", plug: "7" } },
  ],
  refused: [
    [{}, "hypervisors[0].powerControl: has no method; give one of redfish, ipmi and agent. (kvm1)"],
    [{ redfish, ipmi: "192.0.2.9" }, "has several methods (redfish, ipmi)"],
    [{ redfish: "kvm1-bmc" }, "is not an http or https URL"],
    [{ ipmi: "http://bmc" }, "is neither a DNS name nor an IP address"],
    [{ agent: "rm -rf /" }, "is not a program of fence-agents"],
    [{ agent: "fence_ifmib" }, "cuts a server off from its network or its disks, and leaves it on"],
    [{ agent: "fence_kdump" }, "can't tell whether a server's power is off; give `redfish`"],
    [{ ipmi: "bmc", options: { plug: "1" } }, "options: belong to `agent`"],
    [{ agent: "fence_apc", options: { action: "on" } }, "is not an option that an agent takes"],
    // One option a line: a second line would be another option.
    [{ agent: "fence_apc", options: { ip: "canary\naction=on" } }, "(not shown) has control char"],
    [{ redfish, password: "canary\nip=b" }, "password: the value (not shown) has control"],
  ],
});

const plug = (number: string) => ({
  powerControl: { agent: "fence_apc", options: { ip: "192.0.2.30", plug: number } },
});
const first = { name: "kvm1", ...plug("1") };

itJudges("a second power control", (one) => ({ hypervisors: [first, { name: "kvm2", ...one }] }), {
  allowed: [plug("2")],
  refused: [
    [plug("01"), '[1].powerControl: switches the same server as that of "kvm1"; give each'],
  ],
});

describe("a recovery", () => {
  const recovery = { silenceSeconds: 5, lease: false, user: "fence", password: "common" };
  const own = { name: "kvm1", powerControl: { redfish, password: "own" } };
  const none = { name: "kvm2" };

  it("gives each power control the common login, unless it has one", async () => {
    const plan = await valueOf(recoveryPlan(recovery, [own, none]));
    expect(JSON.parse(plan)).to.deep.equal({
      afterSeconds: 5,
      hosts: [{ name: "kvm1", powerControl: { redfish, user: "fence", password: "own" } }, none],
    });
    expect(plan).not.to.contain("\n");
    const leased = await valueOf(recoveryPlan({ ...recovery, lease: true }));
    expect(JSON.parse(leased)).to.deep.equal({ afterSeconds: 5, lease: true, hosts: [] });
  });

  it("says which hosts nobody can switch off, and which power control nothing uses", () => {
    expect(recoveryWarnings({ recovery, hypervisors: [own] })).to.deep.equal([]);
    expect(recoveryWarnings({ recovery, hypervisors: [own, none] })[0]).to.match(/^kvm2: without/);
    expect(
      recoveryWarnings({ recovery: { ...recovery, lease: true }, hypervisors: [none] }),
    ).to.deep.equal([]);
    expect(recoveryWarnings({ hypervisors: [own, none] })[0]).to.match(/^kvm1 can be switched off/);
    expect(recoveryWarnings({ hypervisors: [none] })).to.deep.equal([]);
  });

  it("needs packages only for what isn't Redfish", () => {
    const ipmi = { name: "kvm3", powerControl: { ipmi: "bmc" } };
    expect(powerRoles({ recovery, hypervisors: [own, none] })).to.deep.equal([]);
    expect(powerRoles({ recovery, hypervisors: [own, ipmi] })).to.deep.equal(["power"]);
    expect(powerRoles({ hypervisors: [ipmi] })).to.deep.equal([]);
  });
});
