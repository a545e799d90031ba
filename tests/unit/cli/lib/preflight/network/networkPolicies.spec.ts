import { expect } from "chai";
import { closedConnections } from "../../../../../../cli/lib/preflight/network/networkPolicies";
import type { Json, JsonObject } from "../../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../../support/apiStub";
import { objectOf, stackOf } from "../../../../../support/declaredStack";

const labels = (component: string): JsonObject => ({ "app.kubernetes.io/component": component });
const podOf = (component: string): JsonObject => ({
  template: { metadata: { labels: labels(component) }, spec: {} },
});

function policy(name: string, policyTypes: string[], more: JsonObject = {}): JsonObject {
  return objectOf("NetworkPolicy", name, { spec: { podSelector: {}, policyTypes, ...more } });
}

const both = ["Ingress", "Egress"];
const closing = policy("default-deny", both);
const frontEnd = { matchLabels: labels("front-end") };
const own = policy("one", ["Ingress"], { podSelector: frontEnd, ingress: [{ from: [] }] });
const rule = (port: Json): JsonObject => ({ ports: [{ port }] });

describe("a namespace whose policies close everything", () => {
  const cluster = clusterForEach();
  const [inwards, outwards] = ["lets nobody reach the front-end", "doesn't let the pods out"];

  for (const [title, there, declared, told] of [
    ["has two remedies", [closing], [], [inwards, outwards]],
    ["is open to others with `access`", [closing], [own], [outwards]],
    [
      "still closes its Jobs",
      [closing, policy("a", ["Egress"], { podSelector: frontEnd, egress: [{}] })],
      [own],
      [outwards],
    ],
    [
      "may let them ask for names",
      [closing, policy("dns", ["Egress"], { egress: [rule(53)] })],
      [own],
      [outwards],
    ],
    ["may let them out", [closing, policy("out", ["Egress"], { egress: [rule(6443)] })], [own], []],
    [
      "is one with such a policy",
      [policy("a", both, { podSelector: { matchLabels: { app: "b" } } })],
      [],
      [],
    ],
    ["isn't one without policies", [], [], []],
  ] as const) {
    it(title, async () => {
      cluster.objects.splice(0, cluster.objects.length, ...there, ...declared);
      const sets = objectOf("StatefulSet", "one", { spec: podOf("front-end") });
      const stack = stackOf(
        sets,
        objectOf("Job", "one-start", { spec: podOf("start") }),
        ...declared,
      );
      const found = await closedConnections(await cluster.api(), stack);
      expect(found).to.have.length(told.length);
      for (const [index, words] of told.entries()) expect(found[index]).to.contain(words);
    });
  }
});
