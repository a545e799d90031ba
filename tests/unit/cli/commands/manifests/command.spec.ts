import { expect } from "chai";
import {
  formatEvaluation,
  formatEvaluationJson,
  formatOverview,
} from "../../../../../cli/commands/manifests/report";
import type { Evaluation } from "../../../../../cli/lib/evaluate/evaluation";
import type { ManifestFile } from "../../../../../cli/lib/evaluate/manifestFiles";
import type { ImageBuild } from "../../../../../cli/lib/evaluate/resources/imageBuilds";
import { OpenNebula } from "../../../../../index";
import { evaluateFunction } from "../../../../support/pulumi/evaluateInProcess";
import { buildRegistration, buildEvaluation } from "../../../../support/pulumi/evaluationBuilders";
import { minimal } from "../../../../support/scenarios";

const image: ImageBuild = {
  name: "one:7",
  context: "docker",
  dockerfile: undefined,
  platform: "linux/arm64",
  args: { A: "1" },
  registry: "registry.example.net",
  push: false,
};

const shown = { kind: "Secret", stringData: { key: "placeholder-for-key" } };
const file = (value: string, confidential: boolean): ManifestFile => ({
  file: "40-secret-a.yaml",
  urn: "u",
  text: "",
  manifest: { content: { kind: "Secret", stringData: { key: value } }, shown, confidential },
});

describe("the summary of a rehearsal", () => {
  const textOf = (found: Partial<Evaluation>): string =>
    formatEvaluation(buildEvaluation(found), "out");

  it("has no section for what isn't there", () => {
    expect(textOf({})).to.equal(
      "Dry run of cloud, stack dev: nothing is deployed.\n\nManifests in out:\n",
    );
  });

  it("has each resource below its parent, those without children first, in one order", () => {
    const resources = [
      buildRegistration("pulumi:pulumi:Stack", "stack"),
      buildRegistration("a:index:Front", "front", { parent: "stack" }),
      buildRegistration("cloud:index:Bucket", "b", { parent: "stack" }),
      buildRegistration("cloud:index:Bucket", "a", { parent: "stack" }),
      buildRegistration("kubernetes:core/v1:Secret", "found", { parent: "front", existing: true }),
    ];
    for (const order of [resources, [...resources].reverse()]) {
      expect(textOf({ resources: order })).to.contain(
        "Resources:\n  Stack stack\n  ├─ Bucket a\n  ├─ Bucket b\n  └─ Front front\n\n",
      );
    }
  });

  it("says of an image what it's built from, and what becomes of it", () => {
    expect(textOf({ images: [image] })).to.contain(
      [
        "Images to build:\n  one:7\n    context docker\n    platform linux/arm64",
        "    registry registry.example.net\n    A=1\n    not pushed\n    manifests name the tag;",
      ].join("\n"),
    );
  });

  it("shows outputs as deep as they go, and no empty ones", () => {
    const outputs = {
      a: "b",
      list: ["x"],
      map: { deep: { number: 1 } },
      none: {},
      null: null,
      text: "",
    };
    expect(textOf({ outputs })).to.contain(
      "Stack outputs:\n  a: b\n  list:\n    0: x\n  map:\n    deep:\n      number: 1\n\nManifests",
    );
  });

  it("names what is known after a deployment only, and the files to fill in", () => {
    const placeholders = [{ text: "placeholder-for-a", meaning: "a value of A a" }];
    const text = textOf({ placeholders, files: [file("placeholder-for-key", false)] });
    expect(text).to.contain("  placeholder-for-a: a value of A a\n");
    expect(text).to.contain('40-secret-a.yaml: values that begin with "placeholder-for-"');
    expect(text).not.to.contain("holds secrets");
  });

  it("marks the files that hold secrets, and indents a warning of several lines", () => {
    const text = textOf({ warnings: ["one\ntwo"], files: [file("open", true)] });
    expect(text).to.contain("Warnings:\n  - one\n    two\n");
    expect(text).to.contain("  40-secret-a.yaml  (holds secrets)\nKeep the files that hold");
  });

  it("is a document for programs, with what may be shown in any case", () => {
    const text = formatEvaluationJson(
      buildEvaluation({ images: [image], files: [file("canary", true)] }),
      "out",
    );
    expect(text).not.to.contain("canary");
    expect(JSON.parse(text)).to.deep.include({
      project: "cloud",
      stack: "dev",
      out: "out",
      resources: [],
      manifests: [{ file: "40-secret-a.yaml", manifest: shown }],
    });
  });
});

describe("what start prints", () => {
  it("is what somebody gets, what is missing and what to type next, in 15 lines", async () => {
    const found = await evaluateFunction(() => new OpenNebula("one", minimal));
    const text = formatOverview(found, "out");
    expect(text).to.match(/OpenNebula +7\.4\.0, one in namespace one, 1 pod\n/);
    expect(text).to.contain("Volumes      data-one-0 (20Gi) and one-backup (40Gi)\n");
    expect(text).to.contain(
      "Still missing: hosts for VMs (`hypervisors`), VM backups (`vmBackup`)",
    );
    expect(text).to.contain("npx opennebula-kubernetes up ");
    expect(text.trimEnd().split("\n")).to.have.lengthOf.at.most(15);
  });

  it("says which address a load balancer gives, and leaves out what isn't missing", async () => {
    const expose = { type: "LoadBalancer" } as const;
    const args = { ...minimal, expose, vmBackup: {}, hypervisors: [{ name: "kvm1" }] };
    const text = formatOverview(await evaluateFunction(() => new OpenNebula("one", args)), "out");
    expect(text).to.contain("port 2616 of the address that the cluster gives to Service one");
    expect(text)
      .to.match(/Hypervisors +kvm1\n/)
      .and.not.contain("missing");
  });

  it("has warnings last, and names the stack in what to type", () => {
    const text = formatOverview(
      buildEvaluation({ stack: "live", warnings: ["the port is open."] }),
      "out",
    );
    expect(text)
      .to.contain("up --stack live")
      .and.match(/\n\nWarning: the port is open\.\n$/);
  });
});
