import { expect } from "chai";
import { parted } from "../../../../../cli/commands/one/args";

describe("the command line of one", () => {
  for (const [own, command, more] of [
    ["", "onehost list"],
    ["--stack live", "onehost list -l ID --stack x"],
    ["-s live --front-end one", "onevm show 1"],
    ["--front-end=one --stack=live", "onevm show -h"],
    ["", "onehook create", "--"],
    ["--help", ""],
  ] as const) {
    it(`leaves "${command}" as it was typed behind "${own}"`, () => {
      const line = [own, more ?? "", command].join(" ");
      const words = parted(line.split(" ").filter((word) => word !== ""));
      expect([words.own.join(" "), words.command.join(" ")]).to.deep.equal([own, command]);
    });
  }
});
