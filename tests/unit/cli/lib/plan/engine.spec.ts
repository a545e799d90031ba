import {
  DiffKind,
  type StepEventMetadata,
  type StepEventStateMetadata,
} from "@pulumi/pulumi/automation";
import { expect } from "chai";
import { disagreements } from "../../../../../cli/commands/diff/engineMismatch";
import { reasonOf, viewOf } from "../../../../../cli/commands/diff/enginePreview";
import { signatureKey, signatures } from "../../../../../cli/lib/evaluate/resources/signatures";
import { secretMark } from "../../../../../cli/lib/plan/compare/snapshot";
import { declaredBy } from "../../../../../cli/lib/plan/engine/state";
import { engineSteps } from "../../../../../cli/lib/plan/engine/steps";
import type { Plan } from "../../../../../cli/lib/plan/plan";
import { markdownText } from "../../../../../cli/lib/plan/render/markdown";
import { fieldLines } from "../../../../../cli/lib/plan/render/text";
import { componentType } from "../../../../../components/util";
import { stepNames } from "../../../../support/plans";

const frontEndUrn = `urn:pulumi:dev::cloud::${componentType}::one`;

type State = StepEventStateMetadata;

/** A Kubernetes object of the front-end, as the engine has it. */
function state(kind: string, inputs: object = {}, name = "one"): State {
  const type = `kubernetes:core/v1:${kind}`;
  const urn = `urn:pulumi:dev::cloud::${componentType}$${type}::${name}`;
  const none = { id: "", outputs: {}, provider: "" };
  return { type, urn, parent: frontEndUrn, inputs: { kind, ...inputs }, ...none };
}

function step(
  op: StepEventMetadata["op"],
  old: State | undefined,
  now: State | undefined,
  more: Partial<StepEventMetadata> = {},
): StepEventMetadata {
  const { urn = "", type = "" } = now ?? old ?? {};
  return { op, urn, type, provider: "", ...(old && { old }), ...(now && { new: now }), ...more };
}

const component = { ...state(""), type: componentType, urn: frontEndUrn, parent: "", inputs: {} };
const standing = step("same", component, component);

const service = (port: number, type = "NodePort"): State =>
  state("Service", {
    metadata: { name: "one" },
    spec: { type, ports: [{ name: "xmlrpc", port }] },
  });

function planOf(...events: StepEventMetadata[]): Plan {
  const { before, after, steps } = engineSteps("cloud", "dev", [standing, ...events]);
  expect(before.stack).to.equal(after.stack);
  return { stack: "dev", chapters: [], steps };
}

const linesOf = (plan: Plan): string[] => plan.steps.flatMap(fieldLines);

describe("the engine's steps", () => {
  it("have nothing of what stays, is read or refreshed", () => {
    const plan = planOf(
      step("same", service(1), service(1)),
      step("refresh", service(1), service(2)),
      step("read", undefined, state("Namespace")),
    );
    expect(plan.steps).to.deep.equal([]);
  });

  it("belong to their front-end and name the field", () => {
    const plan = planOf(step("update", service(1), service(2)));
    expect(stepNames(plan)).to.deep.equal(["update Service one"]);
    expect(plan.steps[0]?.after?.frontEnd).to.equal("one");
    expect(linesOf(plan)).to.deep.equal(["spec.ports[xmlrpc].port: 1 → 2"]);
  });

  it("take the empty value of a variable for none", () => {
    const pod = (env: object[]): State => state("Pod", { spec: { env } });
    const [host, port] = [{ name: "HOST", value: "" }, { name: "PORT" }];
    const plan = planOf(step("update", pod([{ name: "HOST" }, port]), pod([host, port])));
    expect(linesOf(plan)).to.deep.equal([]);
  });

  it("make one of the three that a replacement is announced in", () => {
    const keys = ["spec.clusterIP"];
    const plan = planOf(
      step("delete-replaced", service(1), undefined),
      step("replace", service(1), service(2), { keys }),
      step("create-replacement", service(1), service(2), { keys }),
    );
    expect(stepNames(plan)).to.deep.equal(["replace Service one"]);
    expect(plan.steps[0]?.replacedBy).to.deep.equal(keys);
  });

  it("rename what stays under another name", () => {
    const plan = planOf(step("same", state("Service"), state("Service", {}, "other")));
    expect(stepNames(plan)).to.deep.equal(["rename Service other"]);
  });

  it("leave out providers that nobody declares", () => {
    const type = "pulumi:providers:tls";
    const event = step("create", undefined, state("Pod"));
    const provider = { ...event, type, urn: `urn:pulumi:dev::cloud::${type}::default_5_6_1` };
    expect(planOf(provider).steps).to.deep.equal([]);
  });

  it("leave what is known at the update only to the update", () => {
    const unknown = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";
    const [old, now] = ["x", `${unknown}:1`].map((text) => state("ConfigMap", { data: { text } }));
    const view = viewOf("cloud", planOf(), [standing, step("replace", old, now)]);
    const text = JSON.stringify(view);
    expect(text).to.contain("Only the update knows the value of data.text");
    expect(text).not.to.contain(unknown);
  });
});

describe("a resource as the engine reports it", () => {
  const shown = (inputs: object, more: Partial<StepEventMetadata> = {}) => {
    const found = declaredBy(
      step("update", undefined, state("Secret", inputs), more),
      "after",
      "one",
    );
    const { kind: _, ...others } = found?.inputs ?? {};
    return { ...found, inputs: others };
  };

  it("is none at an end of the step that has no state", () => {
    const event = { ...standing, old: null } as unknown as StepEventMetadata;
    expect(declaredBy(event, "before", "one")).to.equal(undefined);
    expect(shown({})).to.include({ name: "one", frontEnd: "one" });
  });

  it("loses what a provider keeps for itself, however deep", () => {
    const inputs = { __defaults: [], spec: { __internal: {}, a: [{ __b: 1, c: 2 }] } };
    expect(shown(inputs).inputs).to.deep.equal({ spec: { a: [{ c: 2 }] } });
  });

  // The engine covers secrets on both sides, and says which of them differ.
  const [same, other] = [secretMark("same"), secretMark("after")];
  const detailedDiff = { "data.key": { diffKind: DiffKind.update, inputDiff: false } };
  for (const [title, inputs, more, expected] of [
    [
      "one by one",
      { data: { "a.b": "[secret]", c: "[secret]" }, open: "x" },
      { diffs: ['data["a.b"]'] },
      { data: { "a.b": other, c: same }, open: "x" },
    ],
    [
      "by the data that a Secret's text becomes",
      { stringData: { key: "[secret]" } },
      { detailedDiff },
      { stringData: { key: other } },
    ],
    [
      "by a field of what is encrypted whole",
      { data: { [signatureKey]: signatures.secret, ciphertext: "[secret]" } },
      { detailedDiff },
      { stringData: { key: other } },
    ],
    [
      "by an item of a list",
      { list: ["[secret]", "[secret]"] },
      { diffs: ["list[1]"] },
      { list: [same, other] },
    ],
    ["by the whole list", { list: ["[secret]"] }, { diffs: ["list"] }, { list: [other] }],
  ] as const) {
    it(`has marks in the place of secrets, which differ ${title}`, () => {
      expect(shown(inputs, more as Partial<StepEventMetadata>).inputs).to.deep.equal(expected);
    });
  }

  it("has a name that the provider made apart, and its annotations otherwise", () => {
    const annotations = { "pulumi.com/autonamed": "true", mine: "yes" };
    const found = shown({ metadata: { name: "one-login-ab12cd34", annotations } });
    expect(found.generatedName).to.equal("one-login-ab12cd34");
    expect(found.inputs).to.deep.equal({ metadata: { annotations: { mine: "yes" } } });
  });
});

describe("a disagreement of commits and engine", () => {
  const none = planOf();
  const updated = planOf(step("update", service(1), service(2)));
  const replaced = planOf(step("replace", service(1), service(2)));
  const moved = planOf(step("update", service(1), service(2, "ClusterIP")));
  const cases: readonly [title: string, commits: Plan, engine: Plan, sentence: string][] = [
    ["is what the engine changes alone", none, updated, "The engine also changes Service one"],
    ["is what is deployed already", updated, none, "The engine doesn't touch Service one"],
    ["is another operation", updated, replaced, "The engine replaces Service one, which the ch"],
    ["is a further field of an object", updated, moved, "The engine also changes spec.type of"],
  ];
  for (const [title, commits, engine, sentence] of cases) {
    it(title, () => {
      const found = disagreements(commits.steps, engine.steps);
      expect(found).to.have.lengthOf(1);
      expect(found[0]).to.contain(sentence);
    });
  }

  it("isn't what a replacement is for that only the program can explain", () => {
    const event = step("replace", service(1), service(1), { keys: ["spec"] });
    const [planned] = planOf(event).steps;
    expect(planned?.replacedBy).to.deep.equal(["spec"]);
    const steps = planned === undefined ? [] : [{ ...planned, replacedBy: ["takes spec"] }];
    const view = viewOf("cloud", { ...none, steps }, [standing, event]);
    expect(JSON.stringify(view)).to.contain("(takes spec)").and.not.to.contain("(spec)");
  });

  it("isn't there where both say the same", () => {
    expect(disagreements(updated.steps, updated.steps)).to.deep.equal([]);
  });

  it("has a line of its own in the comment", () => {
    const event = step("update", service(1), service(2));
    const engine = viewOf("cloud", none, [standing, event]);
    const text = markdownText([{ ...none, engine }]);
    expect(text).to.contain("#### What Pulumi's engine says");
    expect(text).to.contain("- ≠ The engine also changes Service one");
    expect(text).to.contain("The Service one changes port xmlrpc: nothing restarts.");
    expect(text).to.contain("as Pulumi's engine sees it");
  });
});

describe("an engine that can't be asked", () => {
  it("is one sentence of the comment, below the plan", () => {
    const text = markdownText([{ ...planOf(), engine: { missing: "it is away" } }]);
    expect(text).to.contain("Pulumi's engine wasn't asked about stack dev: it is away.");
  });

  for (const [title, message, reason, ...said] of [
    ["names its absence", "spawn pulumi ENOENT", "there is no pulumi command on PATH"],
    ["gives the command's error", "code: 1\nstderr: error: no stack\nmore", "no stack"],
    ["prefers what it diagnosed", "code: 255", "no cluster", "<{%reset%}>no cluster<{%reset%}>\n"],
  ] as const) {
    it(title, () => {
      expect(reasonOf(new Error(message), said)).to.equal(reason);
    });
  }
});
