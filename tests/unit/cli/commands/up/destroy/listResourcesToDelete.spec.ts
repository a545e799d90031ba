import { expect } from "chai";
import { listDestroyTargets } from "../../../../../../cli/commands/up/destroy/listResourcesToDelete";
import { type JsonObject, getString } from "../../../../../../cli/lib/util/json";

const stack = "urn:pulumi:dev::sample::";
const buildResource = (name: string, extra: JsonObject = {}): JsonObject => ({
  urn: stack + name,
  ...extra,
});

describe("listDestroyTargets", () => {
  const resources = [
    buildResource("a:b:C::one"),
    buildResource("a:b:C$k:v1:Claim::data", { parent: `${stack}a:b:C::one`, protect: true }),
    buildResource("k:v1:Service::web", { dependencies: [`${stack}a:b:C$k:v1:Claim::data`] }),
    buildResource("k:v1:Service::other"),
  ];
  for (const [options, names] of [
    [[], ["one", "data", "web", "other"]],
    [["--yes"], ["one", "data", "web", "other"]],
    [
      ["--target", `${stack}a:b:C::one`, "--target-dependents"],
      ["one", "data", "web"],
    ],
    [[`--target=${stack}k:v1:Service::*`], ["web", "other"]],
    [["-t", "**::other"], ["other"]],
    [
      ["--exclude", "**::other"],
      ["one", "data", "web"],
    ],
    // An excluded resource keeps its dependencies, as a PVC keeps its namespace.
    [["--exclude", "**::web"], ["other"]],
    [["--exclude-protected"], ["web", "other"]],
    [["--target", "urn:none"], []],
  ] as const) {
    it(`returns ${names.join(", ") || "nothing"} for "${options.join(" ")}"`, () => {
      const found = listDestroyTargets({ options }, resources).map((resource) =>
        getString(resource, "urn"),
      );
      expect(found.map((urn) => urn?.split("::").at(-1))).to.deep.equal(names);
    });
  }
});
