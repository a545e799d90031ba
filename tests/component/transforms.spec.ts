import { ConfigMap } from "@pulumi/kubernetes/core/v1";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { load } from "js-yaml";
import type { Evaluation } from "../../cli/lib/evaluate/evaluate";
import { rehearseFunction } from "../support/inProcess";

function dataIn({ files }: Evaluation): unknown {
  return (load(files[0]?.text ?? "") as { data?: unknown }).data;
}

describe("the rehearsal of a resource that a program transforms", () => {
  it("runs transforms of its own, of parents and of the stack", async () => {
    const adding =
      (key: string): pulumi.ResourceTransform =>
      ({ type, props, opts }) => {
        const data = { ...(props["data"] as object), [key]: "b" };
        return type.includes("ConfigMap") ? { props: { ...props, data }, opts } : undefined;
      };
    const found = await rehearseFunction(() => {
      pulumi.runtime.registerResourceTransform(adding("stack"));
      const transforms = [adding("parent")];
      const parent = new pulumi.ComponentResource("a:b:C", "parent", {}, { transforms });
      new ConfigMap("a", { data: { key: "c" } }, { parent, transforms: [adding("own")] });
    });
    expect(dataIn(found)).to.deep.equal({ key: "c", own: "b", parent: "b", stack: "b" });
  });

  it("has no more what a transform takes away", async () => {
    const found = await rehearseFunction(() => {
      const { data } = new ConfigMap(
        "a",
        { data: { b: "c" } },
        { transforms: [({ props: { data: _, ...props }, opts }) => ({ props, opts })] },
      );
      return { data };
    });
    expect(dataIn(found)).to.equal(undefined);
    expect(found.outputs).to.deep.equal({ data: "placeholder-for-output-data" });
  });

  const same: pulumi.ResourceTransform = ({ props, opts }) => ({ props, opts });
  for (const transforms of [[], [same]]) {
    it(`knows its options, after ${transforms.length} transforms`, async () => {
      const { resources } = await rehearseFunction(() => {
        const other = new pulumi.ComponentResource("a:b:C", "other");
        const options = {
          additionalSecretOutputs: ["key"],
          aliases: [{ name: "old" }],
          ignoreChanges: ["a"],
          replaceOnChanges: ["b.*"],
          replacementTrigger: { c: [1] },
          replaceWith: [other],
          deletedWith: other,
          deleteBeforeReplace: false,
          protect: true,
          retainOnDelete: false,
        };
        new ConfigMap("a", {}, { ...options, transforms });
      });
      const [, other, map] = resources;
      expect(map?.secretOutputs).to.deep.equal(["key"]);
      expect(map?.aliases[0]).to.include({ name: "old" });
      expect(map?.lifecycle).to.deep.equal({
        ignoreChanges: ["a"],
        replaceOnChanges: ["b.*"],
        trigger: { c: [1] },
        replaceWith: [other?.urn],
        deletedWith: other?.urn,
        deleteBeforeReplace: false,
        isProtected: true,
        isRetained: false,
      });
    });
  }
});
