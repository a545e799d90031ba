import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { resolveSettings } from "../../../components/resolve";
import { resolveOutput } from "../../support/pulumi/sdkInternals";
import { minimal, scenarios } from "../../support/scenarios";
import { describeValidation, validate } from "../../support/validation/problems";

describe("resolveSettings", () => {
  it("keeps the values that the user set", async () => {
    const everything = scenarios["everything"] ?? minimal;
    const settings = await resolveOutput(pulumi.output(resolveSettings("one", everything)));
    const { storage, credentials, settings: list, ...given } = everything;
    expect(settings).to.containSubset(given);
    expect(settings.storage).to.include(storage);
    expect(settings.credentials).to.deep.equal(credentials);
    expect(settings.configurationChanges).to.containSubset(list);
  });

  it("doesn't mutate its inputs", () => {
    for (const args of Object.values(scenarios)) {
      const before = structuredClone(args);
      resolveSettings("one", args);
      expect(args).to.deep.equal(before);
    }
  });
});

describeValidation("top-level inputs", (args) => args, {
  valid: [{ startTimeoutSeconds: 60 }, { startTimeoutSeconds: 86_400 }],
  invalid: [
    [{ hostname: "one:22" }, "Invalid", "hostname"],
    [{ monitorAddress: "a b" }, "Invalid", "monitorAddress"],
    [{ onegateEndpoint: "gate" }, "Invalid", "onegateEndpoint"],
    [{ monitorPort: 0 }, "Invalid", "monitorPort"],
    [{ startTimeoutSeconds: 59 }, "Invalid", "startTimeoutSeconds"],
    [{ clusterDomain: ".local" }, "Invalid", "clusterDomain"],
    [{ timeZone: "Mars/Base" }, "Invalid", "timeZone"],
    [{ showback: { costs: { cpu: -1 } } }, "Invalid", "showback.costs.cpu"],
  ],
});

describeValidation(
  "settings combined with showback costs",
  (setting) => ({
    showback: { costs: { cpu: 1 } },
    settings: [{ file: "/etc/one/oned.conf", value: "2", ...setting }],
  }),
  {
    valid: [{ path: "DEFAULT_COST/DISK_COST" }, { path: "LOG/DEBUG_LEVEL" }],
    invalid: ["DEFAULT_COST/CPU_COST", "default_cost/cpu_cost", "DEFAULT_COST"].map((path) => [
      { path },
      "Conflict",
      "settings[0].path",
    ]),
  },
);

it("validation reports the problems of all inputs at once", () => {
  const args = { version: "6.10", monitorPort: 0, storage: { size: "big" }, database: {} };
  expect(validate(args, "One").map(({ propertyPath }) => propertyPath)).to.have.members([
    ...["name", "version", "monitorPort", "storage.size", "database.host"],
    "database.existingSecret",
  ]);
});

const tproxy = { enabled: true };
const onegateRemoteAddr = "192.0.2.1";
const withoutOnegate = { onegate: { enabled: false } };

describeValidation("the OneGate address for hypervisors", (args) => ({ tproxy, ...args }), {
  valid: [
    { monitorAddress: onegateRemoteAddr },
    { monitorAddress: "one.example.net" },
    { tproxy: { ...tproxy, onegateRemoteAddr } },
    { expose: { type: "LoadBalancer" } },
    { tproxy: { ...tproxy, onegate: false }, services: withoutOnegate },
  ],
  invalid: [
    [{}, "Required", "tproxy.onegateRemoteAddr"],
    [{ monitorAddress: "auto" }, "Required", "tproxy.onegateRemoteAddr"],
    [{ monitorAddress: "fd00::1" }, "Required", "tproxy.onegateRemoteAddr"],
    [
      { tproxy: { ...tproxy, onegateRemoteAddr }, services: withoutOnegate },
      "Conflict",
      "services.onegate.enabled",
    ],
  ],
});
