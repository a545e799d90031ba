import { readFileSync } from "node:fs";
import { expect } from "chai";
import { imageScripts } from "../../support/imageScripts";

it("tables of our own have a primary key, which some servers require", () => {
  const texts = [...imageScripts().values()].map((file) => readFileSync(file, "utf8"));
  const tables = texts.flatMap((text) => text.match(/CREATE TABLE [^;"]+/g) ?? []);
  expect(tables).to.have.length.above(3);
  expect(tables.filter((table) => !/PRIMARY KEY/.test(table))).to.deep.equal([]);
});
