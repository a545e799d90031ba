import { expect } from "chai";
import { Pairing } from "../../../../../../cli/lib/plan/compare/matchResources";
import { keyOf } from "../../../../../../cli/lib/plan/compare/resourceKey";
import { type Declared, secretMark } from "../../../../../../cli/lib/plan/compare/snapshot";
import { planBetween } from "../../../../../../cli/lib/plan/plan";
import type { Json, JsonObject } from "../../../../../../cli/lib/util/json";
import { declared, sideOf } from "../../../../../support/sides";

const called = (key: string, ...aliases: string[]): Declared => declared(key, {}, { aliases });
const below = (parent: string, key: string, ...aliases: string[]): Declared =>
  declared(key, {}, { aliases, parent });

describe("what a resource was before", () => {
  for (const [title, before, after, pairs] of [
    ["is nothing without an alias", ["A::one"], [called("A::two")], [" > A::two", "A::one > "]],
    ["is what an alias names", ["A::a"], [called("A::b", "A::x", "A::a")], ["A::a > A::b"]],
    [
      "is its own name before an alias, and nobody's twice",
      ["A::one", "A::two"],
      [called("A::two", "A::one"), called("A::one")],
      ["A::two > A::two", "A::one > A::one"],
    ],
    [
      "is inherited from the parent's alias, and from that one's parent",
      ["P::old", "P$C::old-x", "P$C$G::old-x-y"],
      [
        called("P::new", "P::old"),
        below("P::new", "P$C::new-x"),
        below("P$C::new-x", "P$C$G::new-x-y"),
      ],
      ["P::old > P::new", "P$C::old-x > P$C::new-x", "P$C$G::old-x-y > P$C$G::new-x-y"],
    ],
    [
      "is inherited together with an alias of its own",
      ["P::old", "P$C::old-a"],
      [called("P::new", "P::old"), below("P::new", "P$C::new-b", "P$C::new-a")],
      ["P::old > P::new", "P$C::old-a > P$C::new-b"],
    ],
  ] as const) {
    it(title, () => {
      const pairing = new Pairing(sideOf(...before.map((key) => declared(key))));
      const found = [...after.map((one) => pairing.pair(one)), ...pairing.rest()];
      const keys = found.map((pair) => `${pair.before?.key ?? ""} > ${pair.after?.key ?? ""}`);
      expect(keys).to.deep.equal(pairs);
    });
  }

  it("is found by the URN's types and name, whatever the stack", () => {
    for (const [urn, text] of [
      ["urn:pulumi:dev::cloud::a:b:C$d:e:F::one", "a:b:C$d:e:F::one"],
      ["urn:pulumi:dev::cloud::pulumi:pulumi:Stack$a:b:C::a::b", "a:b:C::a::b"],
    ] as const) {
      expect(keyOf(urn)).to.equal(text);
    }
  });
});

const aliased = (type: string, name: string, former: string, inputs: JsonObject, more = {}) =>
  declared(`${type}::${name}`, inputs, { aliases: [`${type}::${former}`], ...more });
const key = (rsaBits: number, name = "one-key", former = name): Declared =>
  aliased("tls:index/privateKey:PrivateKey", name, former, { rsaBits });
const map = (generatedName: string, text = "a", name = "settings", former = name): Declared => {
  const inputs = { kind: "ConfigMap", data: { text } };
  return aliased("kubernetes:core/v1:ConfigMap", name, former, inputs, { generatedName });
};
const pod = (value: Json): Declared => declared("a:b:Pod::pod", { value });
const made = "placeholder-for-one-key-pem";
const secret = (text: string): Json => secretMark("a mark", [text]);

/** Fields of the Pod that differ. */
function changed(before: Declared[], after: Declared[]): string[] {
  const { steps } = planBetween(sideOf(...before), sideOf(...after));
  const { changes = [] } = steps.find(({ kind }) => kind === "Pod") ?? {};
  return changes.map(({ before: from, after: to }) => JSON.stringify([from, to]));
}

describe("names and values that only a deployment makes", () => {
  for (const [title, before, after, ...expected] of [
    ["stay with the object", [map("s-1"), pod("s-1")], [map("s-2"), pod("s-2")]],
    [
      "are others where it is replaced",
      [map("s-1"), pod("s-1")],
      [map("s-2", "b"), pod("s-2")],
      '["ConfigMap settings","ConfigMap settings (new)"]',
    ],
    ["follow an alias", [map("s-1"), pod("s-1")], [map("n-2", "a", "new", "settings"), pod("n-2")]],
    [
      "follow it to a new object",
      [map("s-1"), pod("s-1")],
      [map("n-2", "b", "new", "settings"), pod("n-2")],
      '["ConfigMap settings","ConfigMap new (new)"]',
    ],
    ["stay with the key", [key(1), pod(made)], [key(1), pod(made)]],
    [
      "stay where a resource is replaced whose name begins the same",
      [key(1, "one"), key(1), pod(made)],
      [key(2, "one"), key(1), pod(made)],
    ],
    [
      "follow an alias in a secret",
      [key(1), pod(secret(made))],
      [key(1, "two-key", "one-key"), pod(secret("placeholder-for-two-key-pem"))],
    ],
  ] as const) {
    it(title, () => {
      expect(changed([...before], [...after])).to.deep.equal(expected);
    });
  }

  it("are others with another key, in a secret too", () => {
    expect(changed([key(1), pod(made)], [key(2), pod(made)])).to.have.lengthOf(1);
    const [before, after] = [key(1), key(2)].map((one) => [one, pod(secret(made))]);
    expect(changed(before ?? [], after ?? [])).to.have.lengthOf(1);
  });
});
