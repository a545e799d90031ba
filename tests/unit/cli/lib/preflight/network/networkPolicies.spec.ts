import { expect } from "chai";
import { findBlockedTraffic } from "../../../../../../cli/lib/preflight/network/networkPolicies";
import type { Json, JsonObject } from "../../../../../../cli/lib/util/json";
import { buildKubeObject, createDesiredState } from "../../../../../support/cli/desiredState";
import { useFakeApiServer } from "../../../../../support/kubernetes/fakeApiServer";

const labels = (component: string): JsonObject => ({ "app.kubernetes.io/component": component });
const workloadSpec = (component: string): JsonObject => ({
  template: { metadata: { labels: labels(component) }, spec: {} },
});

function policy(name: string, policyTypes: string[], more: JsonObject = {}): JsonObject {
  return buildKubeObject("NetworkPolicy", name, {
    spec: { podSelector: {}, policyTypes, ...more },
  });
}

const both = ["Ingress", "Egress"];
const defaultDeny = policy("default-deny", both);
const frontEnd = { matchLabels: labels("front-end") };
const accessPolicy = policy("one", ["Ingress"], { podSelector: frontEnd, ingress: [{ from: [] }] });
const rule = (port: Json): JsonObject => ({ ports: [{ port }] });

describe("findBlockedTraffic", () => {
  const cluster = useFakeApiServer();
  const [ingress, egress] = ["blocks all ingress to the front-end", "blocks egress"];

  for (const [title, live, desired, expected] of [
    ["reports both directions of a default-deny policy", [defaultDeny], [], [ingress, egress]],
    ["accepts the stack's ingress policy from `access`", [defaultDeny], [accessPolicy], [egress]],
    [
      "reports egress that is allowed for the front-end but not its Jobs",
      [defaultDeny, policy("a", ["Egress"], { podSelector: frontEnd, egress: [{}] })],
      [accessPolicy],
      [egress],
    ],
    [
      "reports egress that is limited to DNS",
      [defaultDeny, policy("dns", ["Egress"], { egress: [rule(53)] })],
      [accessPolicy],
      [egress],
    ],
    [
      "accepts a policy that allows other egress",
      [defaultDeny, policy("out", ["Egress"], { egress: [rule(6443)] })],
      [accessPolicy],
      [],
    ],
    [
      "ignores a policy that selects other pods",
      [policy("a", both, { podSelector: { matchLabels: { app: "b" } } })],
      [],
      [],
    ],
    ["reports nothing without policies", [], [], []],
  ] as const) {
    it(title, async () => {
      cluster.objects.splice(0, cluster.objects.length, ...live, ...desired);
      const statefulSet = buildKubeObject("StatefulSet", "one", {
        spec: workloadSpec("front-end"),
      });
      const stack = createDesiredState(
        statefulSet,
        buildKubeObject("Job", "one-start", { spec: workloadSpec("start") }),
        ...desired,
      );
      const found = await findBlockedTraffic(await cluster.api(), stack);
      expect(found).to.have.length(expected.length);
      for (const [index, fragment] of expected.entries()) expect(found[index]).to.contain(fragment);
    });
  }
});
