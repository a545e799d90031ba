import { expect } from "chai";
import * as fc from "fast-check";
import { CORE_SCHEMA, load, YAML11_SCHEMA } from "js-yaml";
import type { Json } from "../../../../../cli/lib/util/json";
import { toYaml } from "../../../../../cli/lib/yaml/jsYaml";

/** Arbitrary manifest values. Floats are excluded, since YAML formats them differently. */
const values = fc.letrec<{ value: Json }>((tie) => ({
  value: fc.oneof(
    { depthSize: "small" },
    fc.string({ unit: "binary" }),
    fc.string({
      unit: fc.constantFrom("a", "1", ".", ":", " ", "\n", "-", "#", "e", "'", '"', "\t"),
    }),
    fc.integer(),
    fc.boolean(),
    fc.constant(null),
    fc.array(tie("value")),
    fc.dictionary(
      fc.string().filter((key) => key !== "__proto__"),
      tie("value"),
    ),
  ),
})).value;

/** Strings that YAML 1.1 or 1.2 would read as a number, a date, a keyword or syntax. */
const lookalikes = [
  "yes",
  "No",
  "y",
  "n",
  "on",
  "OFF",
  "true",
  "null",
  "~",
  "",
  ".inf",
  ".nan",
  "0123",
  "1e3",
  "0x1f",
  "0o17",
  "0b11",
  "1_000",
  "12:30:45",
  "2020-01-01",
  ".5",
  "+1",
  "1.",
  "- a",
  "-",
  "? a",
  "a: b",
  "a:",
  "a #b",
  "<<",
  "=",
  "*a",
  "&a",
  "!a",
  "%a",
  "@a",
  "`a",
  "|",
  "{}",
  "[]",
  "a ",
  " a",
  "'a'",
  "	a",
];

/** Strings whose line breaks, whitespace or characters a serializer could lose. */
const awkward = [
  "a\n",
  "a\n\n",
  "\na",
  " a\nb",
  "a \nb",
  "a\r\nb",
  "a	b\nc",
  "#\na",
  "---",
  "...",
  "--- a",
  "é",
  "😀",
  "\0",
  "",
  "\u2028",
  "﻿a",
  "\ud800",
  '"',
  "\\",
  "7.4.0",
  "127.0.0.1",
];

describe("toYaml", () => {
  it("round-trips through YAML 1.1 and 1.2 parsers", async () => {
    await fc.assert(
      fc.property(values, (value) => {
        const text = toYaml({ value });
        expect(load(text)).to.deep.equal({ value });
        expect(load(text, { schema: YAML11_SCHEMA })).to.deep.equal({ value });
      }),
      { numRuns: 100 },
    );
  });

  it("quotes strings that a parser would read as another type", () => {
    for (const text of lookalikes) {
      expect(toYaml([text]), text).to.match(/^- "/);
    }
  });

  it("preserves awkward strings as values and as keys", () => {
    for (const text of [...lookalikes, ...awkward]) {
      for (const schema of [CORE_SCHEMA, YAML11_SCHEMA]) {
        const value = { data: { [text]: [text] } };
        expect(load(toYaml(value), { schema }), JSON.stringify(text)).to.deep.equal(value);
      }
    }
  });

  it("writes block style without aliases or line folding", () => {
    const shared = { key: "word ".repeat(100).trim() };
    const plain = ["/var/lib/one", "20Gi", "a b", "http://a.b:2633/RPC2", "r.example:5000/one:7.4"];
    const texts = { settings: "first\n\nsecond\n", end: "first\nsecond" };
    const value: Json = {
      a: shared,
      b: shared,
      plain,
      texts,
      c: [{ d: 1, e: [] }, ["x", ["z"]], {}],
    };
    expect(toYaml(value)).to.equal(
      `a:\n  key: ${shared.key}\nb:\n  key: ${shared.key}\nplain:\n${plain.map((text) => `  - ${text}\n`).join("")}` +
        "texts:\n  settings: |\n    first\n\n    second\n  end: |-\n    first\n    second\n" +
        "c:\n  - d: 1\n    e: []\n  - - x\n    - - z\n  - {}\n",
    );
  });
});
