import { expect } from "chai";
import {
  listFencingRoles,
  buildRecoveryPlan,
  getRecoveryWarnings,
} from "../../../../../components/hypervisors/fencing/settings";
import { resolveOutput } from "../../../../support/pulumi/sdkInternals";
import { describeValidation } from "../../../../support/validation/problems";

const redfish = "https://kvm1-bmc.example.net";

describeValidation("recovery", (recovery) => ({ recovery }), {
  valid: [{}, { lease: true }, { silenceSeconds: 30, user: "fence", password: "canary" }],
  invalid: [
    [{ silenceSeconds: 1 }, "Invalid", "recovery.silenceSeconds"],
    [{ password: "can\nary" }, "Invalid", "recovery.password"],
  ],
});

describeValidation(
  "powerControl",
  (powerControl) => ({ hypervisors: [{ name: "kvm1", powerControl }] }),
  {
    valid: [
      { redfish, user: "fence", password: "canary", checkCertificate: false },
      { ipmi: "192.0.2.9", user: "fence" },
      { agent: "fence_apc", options: { ip: "192.0.2.9", plug: "7" } },
    ],
    invalid: [
      [{}, "Required", "hypervisors[0].powerControl"],
      [{ redfish, ipmi: "192.0.2.9" }, "Conflict", "hypervisors[0].powerControl"],
      [{ redfish: "kvm1-bmc" }, "Invalid", "hypervisors[0].powerControl.redfish"],
      [{ ipmi: "http://bmc" }, "Invalid", "hypervisors[0].powerControl.ipmi"],
      [{ agent: "rm -rf /" }, "Invalid", "hypervisors[0].powerControl.agent"],
      [{ agent: "fence_ifmib" }, "Invalid", "hypervisors[0].powerControl.agent"],
      [{ agent: "fence_kdump" }, "Invalid", "hypervisors[0].powerControl.agent"],
      [{ ipmi: "bmc", options: { plug: "1" } }, "Conflict", "hypervisors[0].powerControl.options"],
      [
        { agent: "fence_apc", options: { action: "on" } },
        "Invalid",
        "hypervisors[0].powerControl.options",
      ],
      // Fence agents read one option per line, so a newline would inject another option.
      [
        { agent: "fence_apc", options: { ip: "canary\naction=on" } },
        "Invalid",
        "hypervisors[0].powerControl.options.ip",
      ],
      [{ redfish, password: "canary\nip=b" }, "Invalid", "hypervisors[0].powerControl.password"],
    ],
  },
);

const plug = (outlet: string) => ({
  powerControl: { agent: "fence_apc", options: { ip: "192.0.2.30", plug: outlet } },
});
const firstHost = { name: "kvm1", ...plug("1") };

describeValidation(
  "shared fencing devices",
  (overrides) => ({ hypervisors: [firstHost, { name: "kvm2", ...overrides }] }),
  {
    valid: [plug("2")],
    invalid: [[plug("01"), "Duplicate", "hypervisors[1].powerControl"]],
  },
);

describe("VM failover settings", () => {
  const recovery = { silenceSeconds: 5, lease: false, user: "fence", password: "common" };
  const withDevice = { name: "kvm1", powerControl: { redfish, password: "own" } };
  const withoutDevice = { name: "kvm2" };

  it("applies the shared credentials to fencing devices that set none", async () => {
    const plan = await resolveOutput(buildRecoveryPlan(recovery, [withDevice, withoutDevice]));
    expect(JSON.parse(plan)).to.deep.equal({
      afterSeconds: 5,
      lease: false,
      hosts: [
        { name: "kvm1", powerControl: { redfish, user: "fence", password: "own" } },
        withoutDevice,
      ],
    });
    expect(plan).not.to.contain("\n");
    const leased = await resolveOutput(buildRecoveryPlan({ ...recovery, lease: true }));
    expect(JSON.parse(leased)).to.deep.equal({ afterSeconds: 5, lease: true, hosts: [] });
  });

  it("warns about hosts that cannot be fenced and about unused fencing devices", () => {
    expect(getRecoveryWarnings({ recovery, hypervisors: [withDevice] })).to.deep.equal([]);
    expect(getRecoveryWarnings({ recovery, hypervisors: [withDevice, withoutDevice] })[0]).to.match(
      /^kvm2: .*`recovery.lease: true`/,
    );
    expect(
      getRecoveryWarnings({ recovery: { ...recovery, lease: true }, hypervisors: [withoutDevice] }),
    ).to.deep.equal([]);
    expect(getRecoveryWarnings({ hypervisors: [withDevice, withoutDevice] })[0]).to.match(
      /^kvm1: .*`recovery: \{\}`/,
    );
    expect(getRecoveryWarnings({ hypervisors: [withoutDevice] })).to.deep.equal([]);
  });

  it("adds the fencing packages to the image only for devices other than Redfish", () => {
    const ipmi = { name: "kvm3", powerControl: { ipmi: "bmc" } };
    expect(listFencingRoles({ recovery, hypervisors: [withDevice, withoutDevice] })).to.deep.equal(
      [],
    );
    expect(listFencingRoles({ recovery, hypervisors: [withDevice, ipmi] })).to.deep.equal([
      "power",
    ]);
    expect(listFencingRoles({ hypervisors: [ipmi] })).to.deep.equal([]);
  });
});
