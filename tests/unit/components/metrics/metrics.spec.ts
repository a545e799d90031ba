import { expect } from "chai";
import { dashboard } from "../../../../components/metrics/dashboard";
import { itJudges } from "../../../support/ruleTable";

itJudges("arguments of measurements", (metrics) => ({ metrics }), {
  refused: [
    [{ intervalSeconds: 1 }, "metrics.intervalSeconds: 1 is not an interval"],
    [{ intervalSeconds: 300 }, "metrics.intervalSeconds: 300 is not an interval"],
    [{ operatorLabels: { release: "prometheus" } }, "set it to true, or leave the labels out."],
    [{ operator: true, operatorLabels: { "a b": "c" } }, "metrics.operatorLabels"],
    [{ dashboardLabels: { grafana_dashboard: "a b" } }, "metrics.dashboardLabels"],
    [{ resources: { requests: { cpu: "much" } } }, "metrics.resources"],
    [{ alerts: { hostSilentSeconds: 59 } }, "metrics.alerts.hostSilentSeconds: 59 is not a number"],
    [{ alerts: { datastoreFreePercent: 0 } }, "metrics.alerts.datastoreFreePercent: 0 is not"],
    [{ alerts: { certificateDays: 1.5 } }, "metrics.alerts.certificateDays: 1.5 is not"],
    [{ alerts: { leaderChangesPerHour: 101 } }, "metrics.alerts.leaderChangesPerHour: 101 is not"],
  ],
});

it("two front-ends have two dashboards in Grafana, which takes 40 characters", () => {
  const names = [
    "cloud/one",
    "opennebula-production/front-end-1",
    "opennebula-production/front-end-2",
  ];
  const uids = names.map((name) => (dashboard(name, false) as { uid: string }).uid);
  expect(uids[0]).to.equal("opennebula-cloud-one");
  expect(new Set(uids).size).to.equal(names.length);
  for (const uid of uids) expect(uid).to.match(/^[\w-]{1,40}$/);
});
