import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { resolveSettings } from "../../../components/resolve";
import { problemsOf } from "../../support/refusals";
import { itJudges } from "../../support/ruleTable";
import { minimal, scenarios } from "../../support/scenarios";
import { valueOf } from "../../support/settle";

describe("resolved settings", () => {
  it("keep what the user gave", async () => {
    const everything = scenarios["everything"] ?? minimal;
    const settings = await valueOf(pulumi.output(resolveSettings("one", everything)));
    const { storage, credentials, settings: list, ...given } = everything;
    expect(settings).to.containSubset(given);
    expect(settings.storage).to.include(storage);
    expect(settings.credentials).to.deep.equal(credentials);
    expect(settings.configurationChanges).to.containSubset(list);
  });

  it("don't change the arguments", () => {
    for (const args of Object.values(scenarios)) {
      const before = structuredClone(args);
      resolveSettings("one", args);
      expect(args).to.deep.equal(before);
    }
  });
});

itJudges("arguments that stand by themselves", (args) => args, {
  allowed: [{ startTimeoutSeconds: 60 }, { startTimeoutSeconds: 86_400 }],
  refused: [
    [{ hostname: "one:22" }, 'hostname: "one:22" is'],
    [{ monitorAddress: "a b" }, 'monitorAddress: "a b" is'],
    [{ onegateEndpoint: "gate" }, 'onegateEndpoint: "gate" is'],
    [{ monitorPort: 0 }, "monitorPort: 0 is"],
    [{ startTimeoutSeconds: 59 }, "startTimeoutSeconds: 59 is not a time to wait; give"],
    [{ clusterDomain: ".local" }, 'clusterDomain: ".local" is'],
    [{ timeZone: "Mars/Base" }, 'timeZone: "Mars/Base" is not a time zone'],
    [{ showback: { costs: { cpu: -1 } } }, "showback.costs.cpu: -1 is"],
  ],
});

itJudges(
  "settings beside the costs of showback",
  (setting) => ({
    showback: { costs: { cpu: 1 } },
    settings: [{ file: "/etc/one/oned.conf", value: "2", ...setting }],
  }),
  {
    allowed: [{ path: "DEFAULT_COST/DISK_COST" }, { path: "LOG/DEBUG_LEVEL" }],
    refused: ["DEFAULT_COST/CPU_COST", "default_cost/cpu_cost", "DEFAULT_COST"].map((path) => [
      { path },
      "is also set by `showback.costs.cpu`; remove one of the two.",
    ]),
  },
);

it("bad arguments are all refused at once, whatever group they are in", () => {
  const args = { version: "6.10", monitorPort: 0, storage: { size: "big" }, database: {} };
  const named = problemsOf(args, "One").map((problem) => problem.split(":")[0]);
  expect(named).to.have.members([
    ...["name", "version", "monitorPort", "storage.size", "database.host"],
    "database.existingSecret",
  ]);
});

const tproxy = { enabled: true };
const onegateRemoteAddr = "192.0.2.1";
const off = { onegate: { enabled: false } };
const isMissing = 'tproxy.onegateRemoteAddr: is missing, and with expose.type "ClusterIP"';

itJudges("where hypervisors reach OneGate", (args) => ({ tproxy, ...args }), {
  allowed: [
    { monitorAddress: onegateRemoteAddr },
    { monitorAddress: "one.example.net" },
    { tproxy: { ...tproxy, onegateRemoteAddr } },
    { expose: { type: "LoadBalancer" } },
    { tproxy: { ...tproxy, onegate: false }, services: off },
  ],
  refused: [
    [{}, isMissing],
    [{ monitorAddress: "auto" }, isMissing],
    [{ monitorAddress: "fd00::1" }, "tproxy.onegateRemoteAddr: "],
    [
      { tproxy: { ...tproxy, onegateRemoteAddr }, services: off },
      "services.onegate.enabled: false leaves the transparent proxy",
    ],
  ],
});
