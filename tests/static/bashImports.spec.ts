import { expect } from "chai";
import { skipWithout } from "../support/mocha/skip";
import {
  type BashSymbols,
  readLibrarySymbols,
  findUnloadedSymbols,
} from "../support/scripts/bashSymbols";

describe("the container image's Bash scripts", () => {
  skipWithout("shfmt");
  let all: ReadonlyMap<string, BashSymbols>;

  before(async () => {
    all = await readLibrarySymbols();
  });

  it("source every file whose functions or constants they use", () => {
    const missing = [...all.keys()].flatMap((file) => {
      const names = findUnloadedSymbols(file, all);
      return names.length === 0 ? [] : [`${file}: ${names.sort().join(" ")}`];
    });
    expect(missing.sort()).to.deep.equal([]);
  });
});
