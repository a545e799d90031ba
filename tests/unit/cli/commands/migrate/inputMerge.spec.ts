import { expect } from "chai";
import { InputMerge } from "../../../../../cli/commands/migrate/inputMerge";
import type { Json } from "../../../../../cli/lib/util/json";

const [a, b] = [{ name: "a", cluster: "x" }, { name: "b" }];
const toItem = (value: string) => ({ file: "oned.conf", path: "VM_RESTRICTED_ATTR", value });
const toFile = (secure: string) => ({ path: "hooks/a", content: { secure } });
const ownFile = { path: "hooks/a", existingSecret: "hook" };

describe("Merging a repeated inspection with the user's inputs", () => {
  const cases: Record<
    string,
    [base: Json | undefined, current: Json, planned: Json | undefined, merged: Json]
  > = {
    "follows the source": [[a], [a], [b], [b]],
    "keeps an added entry": [[a], [b, a], [], [b]],
    "restores a deleted entry": [[a, b], [b], [a, b], [a, b]],
    "merges the fields of an entry": [
      [a],
      [{ ...a, address: "h" }],
      [{ ...a, cluster: "y" }],
      [{ ...a, cluster: "y", address: "h" }],
    ],
    "tells the items of a list apart": [
      [],
      [toItem("A")],
      [toItem("B")],
      [toItem("B"), toItem("A")],
    ],
    "renews an untouched secret": [
      [toFile("1")],
      [toFile("1"), b],
      [toFile("2")],
      [toFile("2"), b],
    ],
    "keeps a changed secret": [[toFile("1")], [toFile("3")], [toFile("2")], [toFile("3")]],
    "keeps a replaced file": [[toFile("1")], [ownFile], [toFile("2")], [ownFile]],
    "prefers the user's file to a new one": [[], [ownFile], [toFile("2")], [ownFile]],
    "keeps a volume in an input that the source no longer needs": [
      { volumes: [a] },
      { volumes: [a, b] },
      undefined,
      { volumes: [b] },
    ],
    "keeps additions without a record": [
      undefined,
      [toFile("1"), b],
      [toFile("2")],
      [toFile("2"), b],
    ],
  };
  for (const [title, [base, current, planned, merged]] of Object.entries(cases)) {
    it(title, () => {
      const merge = (stored: Json, previous: Json | undefined) =>
        new InputMerge(base !== undefined).merge("input", {
          base: previous,
          current: stored,
          planned,
        });
      expect(merge(current, base)).to.deep.equal(merged);
      expect(merge(merged, planned), "a further inspection").to.deep.equal(merged);
    });
  }
});
