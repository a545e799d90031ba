import { readFileSync } from "node:fs";
import { expect } from "chai";
import { listImageScripts } from "../../../../support/scripts/imageScripts";

it("Every table that the image creates has a primary key, which some database servers require", () => {
  const sources = [...listImageScripts().values()].map((file) => readFileSync(file, "utf8"));
  const tables = sources.flatMap((source) => source.match(/CREATE TABLE [^;"]+/g) ?? []);
  expect(tables).to.have.length.above(3);
  expect(tables.filter((table) => !/PRIMARY KEY/.test(table))).to.deep.equal([]);
});
