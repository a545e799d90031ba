import { expect } from "chai";
import {
  enforcedLevel,
  type FoundNamespace,
  isOwn,
} from "../../../../components/kubernetes/foundNamespace";
import { namespaceRule } from "../../../../components/kubernetes/namespace";
import { problemsOf } from "../../../support/refusals";
import { itDecides } from "../../../support/ruleTable";

const system = ["default", "kube-system", "kube-public", "kube-node-lease", "kube-flannel"];
const free = ["one", "defaults", "my-default", "kube", "kubernetes", "kubevirt", "opennebula", "0"];
const wrong = ["", "One", "a_b", "-a", "a-", "a.b", "a".repeat(64)];

itDecides("name of a namespace to make", namespaceRule(true), {
  allowed: free,
  refused: [...system, ...wrong],
});

itDecides("name of a namespace to use as it is", namespaceRule(false), {
  allowed: [...free, ...system],
  refused: wrong,
});

describe("name of the namespace", () => {
  it("is checked where it is the front-end's name, too, and once", () => {
    expect(problemsOf({}, "default").join()).to.match(
      /^namespace: "default" is one of the cluster's own.*createNamespace: false/,
    );
    expect(problemsOf({ createNamespace: false }, "default")).to.deep.equal([]);
    expect(problemsOf({ namespace: "kube-system" }).join()).to.match(/^namespace: "kube-system"/);
    expect(problemsOf({}, "One")).to.have.length(1);
  });
});

const created = "2026-11-27T01:02:46Z";
const nameOnly = {
  "f:metadata": { "f:labels": { "f:kubernetes.io/metadata.name": {} } },
};
const pulumi = { manager: "pulumi-kubernetes-1a2b3c", operation: "Apply", fieldsV1: nameOnly };
const ours = {
  "app.kubernetes.io/managed-by": "opennebula-kubernetes",
  "app.kubernetes.io/instance": "one",
};

function found(parts: Partial<FoundNamespace>): FoundNamespace {
  return { name: "one", creationTimestamp: created, ...parts };
}

/** One with these managers, and with these labels. */
const managedBy = (managedFields: FoundNamespace["managedFields"], labels?: object) =>
  found({ managedFields, ...(labels && { labels: { ...labels } }) });

describe("namespace of a front-end's own", () => {
  const patched = { ...pulumi, time: created };
  const controller = { manager: "controller", operation: "Update", time: created, fieldsV1: {} };
  const former = { ...pulumi, manager: "pulumi-kubernetes-4d5e6f" };
  const own: Readonly<Record<string, FoundNamespace>> = {
    "that carries its labels": found({ labels: ours }),
    "that carries further ones": found({ labels: { ...ours, team: "cloud" } }),
    "that its own patch made": managedBy([patched]),
    "that it made a second later": managedBy([{ ...pulumi, time: "2026-11-27T01:02:47Z" }]),
    "that somebody else labelled right after": managedBy([patched, controller], { audit: "on" }),
    "that an earlier stack of its name made": managedBy([patched, former]),
  };
  for (const [which, namespace] of Object.entries(own)) {
    it(`is one ${which}`, () => {
      expect(isOwn(namespace, "one")).to.equal(true);
    });
  }
});

describe("namespace of others", () => {
  const update = { operation: "Update", time: created, fieldsV1: nameOnly };
  const creator = { ...update, manager: "kubectl-create" };
  const patched = { ...pulumi, time: created };
  const argo = { manager: "argocd", operation: "Apply", time: created };
  const foreign: Readonly<Record<string, FoundNamespace>> = {
    "without labels and managers": found({}),
    "of another front-end": found({ labels: { ...ours, "app.kubernetes.io/instance": "two" } }),
    "of a chart's instance of this name": found({
      labels: { ...ours, "app.kubernetes.io/managed-by": "Helm" },
    }),
    "that kubectl made": managedBy([creator]),
    "that kubectl made, declared by the patch since": managedBy([creator, pulumi]),
    "that kubectl made a second before the patch": managedBy([creator, patched]),
    "that the same program made": managedBy([{ ...update, manager: "pulumi-kubernetes" }, patched]),
    "that was declared bare": managedBy([pulumi, { ...update, manager: "before-first-apply" }]),
    "that was declared with labels of its own": managedBy([argo, pulumi], { team: "cloud" }),
    "that the patch declared later": managedBy([{ ...pulumi, time: "2026-11-27T02:02:46Z" }]),
  };
  for (const [which, namespace] of Object.entries(foreign)) {
    it(`is one ${which}`, () => {
      expect(isOwn(namespace, "one")).to.equal(false);
    });
  }
});

describe("Pod Security of a namespace", () => {
  it("is what it enforces, and nothing without a label", () => {
    const label = "pod-security.kubernetes.io/enforce";
    expect(enforcedLevel({ labels: { [label]: "baseline" } })).to.equal("baseline");
    expect(enforcedLevel({ labels: {} })).to.equal("privileged");
    expect(enforcedLevel({})).to.equal("privileged");
  });
});
