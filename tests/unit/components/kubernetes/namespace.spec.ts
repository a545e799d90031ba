import { expect } from "chai";
import {
  createNamespaceRule,
  getPodSecurityLevel,
  type LiveNamespace,
  isManagedNamespace,
  rejectExistingNamespace,
} from "../../../../components/kubernetes/namespace";
import { useFakeApiServer } from "../../../support/kubernetes/fakeApiServer";
import { buildLiveFrontEnd } from "../../../support/kubernetes/guardHarness";
import { expectRejection } from "../../../support/mocha/errors";
import { expectProblems, validate } from "../../../support/validation/problems";
import { describeRule } from "../../../support/validation/ruleCases";

const system = ["default", "kube-system", "kube-public", "kube-node-lease", "kube-flannel"];
const regular = [
  "one",
  "defaults",
  "my-default",
  "kube",
  "kubernetes",
  "kubevirt",
  "opennebula",
  "0",
];
const invalid = ["", "One", "a_b", "-a", "a-", "a.b", "a".repeat(64)];

describeRule("the name of a namespace that the component creates", createNamespaceRule(true), {
  allowed: regular,
  refused: [...system, ...invalid],
});

describeRule("the name of an existing namespace", createNamespaceRule(false), {
  allowed: [...regular, ...system],
  refused: invalid,
});

describe("the namespace input", () => {
  it("is validated once, also if it defaults to the front-end's name", () => {
    const problems = validate({}, "default");
    expectProblems(problems, ["Invalid", "namespace"]);
    expect(problems[0]?.message).to.match(
      /"default" is a system namespace.*createNamespace: false/,
    );
    expectProblems(validate({ createNamespace: false }, "default"));
    expectProblems(validate({ namespace: "kube-system" }), ["Invalid", "namespace"]);
    expect(validate({}, "One")).to.have.length(1);
  });
});

const created = "2026-11-27T01:02:46Z";
const nameOnly = {
  "f:metadata": { "f:labels": { "f:kubernetes.io/metadata.name": {} } },
};
const pulumi = { manager: "pulumi-kubernetes-1a2b3c", operation: "Apply", fieldsV1: nameOnly };
const ownerLabels = {
  "app.kubernetes.io/managed-by": "opennebula-kubernetes",
  "app.kubernetes.io/instance": "one",
};

function buildNamespace(parts: Partial<LiveNamespace>): LiveNamespace {
  return { name: "one", creationTimestamp: created, ...parts };
}

const managedBy = (managedFields: LiveNamespace["managedFields"], labels?: object) =>
  buildNamespace({ managedFields, ...(labels && { labels: { ...labels } }) });

describe("the front-end manages a namespace", () => {
  const patched = { ...pulumi, time: created };
  const controller = { manager: "controller", operation: "Update", time: created, fieldsV1: {} };
  const previous = { ...pulumi, manager: "pulumi-kubernetes-4d5e6f" };
  const managed: Readonly<Record<string, LiveNamespace>> = {
    "that has its owner labels": buildNamespace({ labels: ownerLabels }),
    "that has additional labels": buildNamespace({ labels: { ...ownerLabels, team: "cloud" } }),
    "that its patch created": managedBy([patched]),
    "that its patch created, with a timestamp one second later": managedBy([
      { ...pulumi, time: "2026-11-27T01:02:47Z" },
    ]),
    "that a controller labeled right after the patch": managedBy([patched, controller], {
      audit: "on",
    }),
    "that an earlier stack with the same name created": managedBy([patched, previous]),
  };
  for (const [title, namespace] of Object.entries(managed)) {
    it(title, () => {
      expect(isManagedNamespace(namespace, "one")).to.equal(true);
    });
  }
});

describe("the front-end doesn't manage a namespace", () => {
  const update = { operation: "Update", time: created, fieldsV1: nameOnly };
  const creator = { ...update, manager: "kubectl-create" };
  const patched = { ...pulumi, time: created };
  const argo = { manager: "argocd", operation: "Apply", time: created };
  const unmanaged: Readonly<Record<string, LiveNamespace>> = {
    "without labels and managers": buildNamespace({}),
    "of another front-end": buildNamespace({
      labels: { ...ownerLabels, "app.kubernetes.io/instance": "two" },
    }),
    "of a Helm release with the same name": buildNamespace({
      labels: { ...ownerLabels, "app.kubernetes.io/managed-by": "Helm" },
    }),
    "that kubectl created": managedBy([creator]),
    "that kubectl created and the patch applied later": managedBy([creator, pulumi]),
    "that kubectl created a second before the patch": managedBy([creator, patched]),
    "that the same program created as a Namespace resource": managedBy([
      { ...update, manager: "pulumi-kubernetes" },
      patched,
    ]),
    "that existed without labels before the first apply": managedBy([
      pulumi,
      { ...update, manager: "before-first-apply" },
    ]),
    "that another tool applied with custom labels": managedBy([argo, pulumi], { team: "cloud" }),
    "that the patch applied an hour after its creation": managedBy([
      { ...pulumi, time: "2026-11-27T02:02:46Z" },
    ]),
  };
  for (const [title, namespace] of Object.entries(unmanaged)) {
    it(title, () => {
      expect(isManagedNamespace(namespace, "one")).to.equal(false);
    });
  }
});

describe("the Pod Security level of a namespace", () => {
  it('is the value of the enforce label, or "privileged" without it', () => {
    const label = "pod-security.kubernetes.io/enforce";
    expect(getPodSecurityLevel({ labels: { [label]: "baseline" } })).to.equal("baseline");
    expect(getPodSecurityLevel({ labels: {} })).to.equal("privileged");
    expect(getPodSecurityLevel({})).to.equal("privileged");
  });
});

describe("creating a namespace that `destroy` deletes", () => {
  const server = useFakeApiServer();
  const frontEnd = buildLiveFrontEnd(server);
  const buildNamespace = (instance: string) => {
    const labels = {
      "app.kubernetes.io/managed-by": "opennebula-kubernetes",
      "app.kubernetes.io/instance": instance,
    };
    return { apiVersion: "v1", kind: "Namespace", metadata: { name: "one", labels } };
  };

  it("is rejected only if the namespace exists and belongs to someone else", async () => {
    await rejectExistingNamespace(frontEnd);
    server.objects[0] = buildNamespace("one");
    await rejectExistingNamespace(frontEnd);
    server.objects[0] = buildNamespace("two");
    await expectRejection(rejectExistingNamespace(frontEnd), "NamespaceNotOwned");
  });
});
