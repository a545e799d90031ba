import { expect } from "chai";
import type { FieldChange } from "../../../../../../cli/lib/plan/compare/fields";
import { chosenPaths, replacingPaths } from "../../../../../../cli/lib/plan/compare/replacement";
import { type Declared, secretMark } from "../../../../../../cli/lib/plan/compare/snapshot";
import { planBetween } from "../../../../../../cli/lib/plan/plan";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { stepNames } from "../../../../../support/plans";
import { declared, sideOf } from "../../../../../support/sides";

const changed = (path: string, more: Partial<FieldChange> = {}): FieldChange => ({
  path,
  before: "a",
  after: "b",
  ...more,
});

describe("what can't be changed in place", () => {
  for (const [kind, path] of [
    ["ConfigMap", "data.text"],
    ["Job", "spec.template.spec.containers[a].image"],
    ["PersistentVolumeClaim", "spec.storageClassName"],
    ["RoleBinding", "roleRef.name"],
    ["Secret", "stringData[a.b]"],
    ["Service", "spec.clusterIP"],
    ["StatefulSet", "spec.selector.matchLabels.a"],
    ["Role", "metadata.name"],
  ] as const) {
    it(`is ${path} of a ${kind}`, () => {
      const others = ["metadata.labels.a", "spec.replicas", "spec.clusterIPs"];
      const changes = [path, ...others].map((one) => changed(one));
      const found = replacingPaths({ type: "kubernetes:x/v1:Y", inputs: { kind } }, changes);
      expect(found).to.deep.equal([path]);
    });
  }

  it("is the type alone of a Secret whose content changes in place", () => {
    const secret = { type: "kubernetes:core/v1:Secret", inputs: { kind: "Secret" } };
    const changes = ["type", "data.a", "stringData.a"].map((path) => changed(path));
    expect(replacingPaths({ ...secret, changesInPlace: true }, changes)).to.deep.equal(["type"]);
  });

  const cluster = changed("activeCluster");
  const text = changed("kubeconfig");
  const made = changed("kubeconfig", { after: "placeholder-for-c (new)" });
  const identifier = changed("clusterIdentifier");
  const folder = changed("renderYamlToDirectory", { before: undefined });
  const providers: readonly [title: string, FieldChange[], paths: string[], of?: JsonObject][] = [
    ["is another cluster of a provider", [cluster, text], ["activeCluster"]],
    ["isn't another user of a provider", [text, changed("namespace")], []],
    ["isn't a provider's first kubeconfig", [{ ...cluster, before: undefined }, text], []],
    ["is a kubeconfig that only the update knows", [made], ["kubeconfig"]],
    ["is another folder for manifests", [folder], ["renderYamlToDirectory"]],
    ["is another name of the cluster", [identifier, text], ["clusterIdentifier"]],
    ["isn't the cluster's first name", [{ ...identifier, before: undefined }], []],
    ["is nothing else under one name", [cluster, made, folder], [], { clusterIdentifier: "a" }],
  ];
  for (const [title, changes, paths, inputs = {}] of providers) {
    it(title, () => {
      const type = "pulumi:providers:kubernetes";
      expect(replacingPaths({ type, inputs }, changes)).to.deep.equal(paths);
    });
  }
});

// lifecycleProgram has paths with and without "*" that lead to what changes.
describe("what the program wants replaced", () => {
  const a = { b: "x", list: [{ c: 1 }] };
  for (const [path, after, isReplaced] of [
    ["a.*", { a, other: 1 }, false],
    ["a.*", { a: { ...a, more: 1 } }, true],
    ["a.b", { a: { list: a.list } }, true],
    ["a.b.c", { a: { ...a, b: { c: 1 } } }, false],
    ["a.list[1].c", { a: { ...a, list: [{ c: 1 }, { c: 2 }] } }, false],
    ['["a"].b', { a: { ...a, b: "y" } }, true],
    ["a.bb", { a: { ...a, b: "y" } }, false],
    ["a.b.c", { a: { ...a, b: secretMark("y") } }, true],
  ] as const) {
    it(`is ${isReplaced ? "" : "not "}${JSON.stringify(after)} at ${path}`, () => {
      const before: JsonObject = { a: path === "a.b.c" && isReplaced ? { b: secretMark("x") } : a };
      const resource = declared("a:b:C::c", {}, { lifecycle: { replacing: [path] } });
      const found = isReplaced ? [`replaceOnChanges ${path}`] : [];
      const now = JSON.parse(JSON.stringify(after)) as JsonObject;
      expect(chosenPaths(resource, before, now)).to.deep.equal(found);
    });
  }
});

const named = { name: "kept", namespace: "one" };
const secretKey = "kubernetes:core/v1:Secret::kept";
const deletedWith = `urn:pulumi:dev::cloud::${secretKey}`;

function secretOf(
  text: string,
  lifecycle: Declared["lifecycle"] = {},
  metadata: JsonObject = named,
): Declared {
  return declared(secretKey, { kind: "Secret", metadata, stringData: { text } }, { lifecycle });
}

/** An object that takes one of its inputs from the Secret. */
function taker(
  kind: string,
  inputs: JsonObject,
  lifecycle: Declared["lifecycle"] = {},
  type = kind,
): Declared {
  const sources = { [Object.keys(inputs)[0] ?? ""]: [secretKey] };
  return declared(`kubernetes:x/v1:${type}::it`, { kind, ...inputs }, { sources, lifecycle });
}

const job = taker("Job", { spec: { template: {} } });
const rules = { rules: [{ verbs: [] }] };

// cascadingProgram has the most usual ones, as the SDK declares them.
describe("with a Secret that is deleted first", () => {
  for (const [title, resource, isReplaced, secret = secretOf("b")] of [
    ["a Job", job, true],
    ["a CronJob", taker("CronJob", { spec: { jobTemplate: {} } }), false],
    ["a patch", taker("Job", { spec: { template: {} } }, {}, "JobPatch"), false],
    ["what is to be replaced", taker("Role", rules, { replacing: ["rules"] }), true],
    ["one for a part of it", taker("Role", rules, { replacing: ["rules[*].verbs"] }), false],
    ["what is deleted with it", taker("Role", {}, { deletedWith }), true],
    ["a Job, but not with one of another name", job, false, secretOf("a", {}, { name: "new" })],
    ["a Job, but not if it is made first", job, false, secretOf("b", { deletedFirst: false })],
    ["a Job, but not if its name is generated", job, false, secretOf("b", {}, {})],
    ["a Job, if that is wanted all the same", job, true, secretOf("b", { deletedFirst: true }, {})],
  ] as const) {
    it(`${title} is ${isReplaced ? "" : "not "}replaced`, () => {
      const before = sideOf(secretOf("a"), resource);
      const steps = stepNames(planBetween(before, sideOf(secret, resource)));
      expect(steps.some((step) => / it$/.test(step))).to.equal(isReplaced, steps.join());
    });
  }
});
