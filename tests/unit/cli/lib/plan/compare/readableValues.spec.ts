import { expect } from "chai";
import { terminalText } from "../../../../../../cli/commands/diff/renderText";
import { Monitor } from "../../../../../../cli/lib/evaluate/monitor/mockMonitor";
import { marked } from "../../../../../../cli/lib/evaluate/resources/secrets";
import {
  signatureKey,
  signatures,
  unknownValue,
} from "../../../../../../cli/lib/evaluate/resources/signatures";
import { readable } from "../../../../../../cli/lib/plan/compare/readableValues";
import { sideOf } from "../../../../../../cli/lib/plan/compare/snapshot";
import { planBetween } from "../../../../../../cli/lib/plan/plan";
import type { Json, JsonObject } from "../../../../../../cli/lib/util/json";
import { rehearsalOf, requestOf, siteOf } from "../../../../../support/resources";

const signed = (kind: keyof typeof signatures, more: JsonObject): JsonObject => ({
  [signatureKey]: signatures[kind],
  ...more,
});
const urn = "urn:pulumi:dev::cloud::aws:ec2:Vpc::net";

it("createSnapshot distinguishes ciphertexts at any path, including in arrays", () => {
  const encrypted = (secure: string) =>
    sideOf(rehearsalOf(), { a: { b: { secure } }, list: ["x", { secure }], c: "d" }, "key")
      .encrypted;
  expect(encrypted("v1")).to.have.all.keys("a.b", "list.1");
  expect(encrypted("v1")).to.deep.equal(encrypted("v1"));
  expect(encrypted("v1")["list.1"]).not.to.equal(encrypted("v2")["list.1"]);
});

describe("toReadableValue", () => {
  const cases: readonly [title: string, given: Json, shown: Json][] = [
    ["a string", "a", "a"],
    ["a list", [1, null, true], [1, null, true]],
    [
      "a secret and keeps its signature",
      marked(signed("asset", { text: "a" })),
      marked({ text: "a" }),
    ],
    ["a resource reference", signed("resource", { urn, id: "vpc-1" }), urn],
    ["an asset", signed("asset", { path: "./a" }), { path: "./a" }],
    [
      "an archive",
      signed("archive", { assets: { a: signed("asset", { text: "b" }) } }),
      { assets: { a: { text: "b" } } },
    ],
    ["an unknown value", `http://${unknownValue}`, "http://placeholder-for-the-update"],
  ];
  for (const [title, input, expected] of cases) {
    it(`converts ${title}`, () => {
      expect(readable(input)).to.deep.equal(expected);
    });
  }

  it("hides secrets and SDK signatures in the inputs of a remote component", () => {
    const snapshotWith = (word: string): ReturnType<typeof sideOf> => {
      const monitor = new Monitor(siteOf());
      const inputs = {
        password: signed("outputValue", { value: `canary-${word}`, secret: true }),
        users: [signed("outputValue", { value: { name: word, key: marked(`canary-${word}`) } })],
        vpc: signed("outputValue", { value: signed("resource", { urn: urn + word, id: word }) }),
        later: word === "a" ? "now" : signed("outputValue", {}),
      };
      monitor.register(requestOf("eks:index:Cluster", "eks", { custom: false, inputs }));
      return sideOf(rehearsalOf({ resources: [...monitor.registrations.values()] }), {}, "key");
    };
    const text = terminalText([planBetween(snapshotWith("a"), snapshotWith("b"))]);
    expect(text).to.contain("password: secret, changed").and.contain("vpc: Vpc neta → Vpc netb");
    expect(text).to.contain("later: now → placeholder-for-the-update");
    expect(text).not.to.match(/canary|4dabf18|04da6b54/);
  });
});
