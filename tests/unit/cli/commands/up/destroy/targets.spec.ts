import { expect } from "chai";
import { affectedBy } from "../../../../../../cli/commands/up/destroy/targets";
import { type JsonObject, textAt } from "../../../../../../cli/lib/util/json";

const stack = "urn:pulumi:dev::sample::";
const one = (name: string, more: JsonObject = {}): JsonObject => ({ urn: stack + name, ...more });

describe("what `destroy` deletes", () => {
  const resources = [
    one("a:b:C::one"),
    one("a:b:C$k:v1:Claim::data", { parent: `${stack}a:b:C::one`, protect: true }),
    one("k:v1:Service::web", { dependencies: [`${stack}a:b:C$k:v1:Claim::data`] }),
    one("k:v1:Service::other"),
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
    // What stays keeps what it needs: a claim its namespace.
    [["--exclude", "**::web"], ["other"]],
    [["--exclude-protected"], ["web", "other"]],
    [["--target", "urn:none"], []],
  ] as const) {
    it(`is ${names.join(", ") || "nothing"} with "${options.join(" ")}"`, () => {
      const found = affectedBy({ options }, resources).map((each) => textAt(each, "urn"));
      expect(found.map((urn) => urn?.split("::").at(-1))).to.deep.equal(names);
    });
  }
});
