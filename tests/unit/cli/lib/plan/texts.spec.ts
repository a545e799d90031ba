import { expect } from "chai";
import { jsonText } from "../../../../../cli/commands/diff/renderJson";
import { terminalText } from "../../../../../cli/commands/diff/renderText";
import { secretMark } from "../../../../../cli/lib/plan/compare/snapshot";
import type { Plan } from "../../../../../cli/lib/plan/plan";
import { markerOf, markdownText } from "../../../../../cli/lib/plan/render/markdown";
import {
  fieldLine,
  fieldLines,
  orderedSteps,
  stepTitle,
} from "../../../../../cli/lib/plan/render/text";
import type { Json } from "../../../../../cli/lib/util/json";
import { planOf, quietPlan, roleStep } from "../../../../support/plans";

const step = roleStep("a", "b");
const grave = planOf("!Something goes.", [step]);
const differing = { chapters: planOf("b").chapters, steps: [], disagreements: ["drift"] };
const missing = planOf("a", [], { missing: "no pulumi" });

describe("a plan's lines", () => {
  const cases: readonly [string, before: Json | undefined, Json | undefined, line: string][] = [
    ["old and new value", 1, "b", "x: 1 → b"],
    ["what is added", undefined, "", 'x: added ""'],
    ["what is removed", ["a"], undefined, 'x: removed ["a"]'],
    ["a text in one line", "a\nb", "c", "x: a⏎b → c"],
    ["a secret as changed", secretMark("1"), secretMark("2"), "x: secret, changed"],
    ["a secret inside as added", undefined, { a: secretMark("1") }, "x: secret, added"],
    ["a long value cut", undefined, "a".repeat(500), `x: added ${"a".repeat(160)}…`],
  ];
  for (const [title, before, after, line] of cases) {
    it(`show ${title}`, () => {
      expect(fieldLine({ path: "x", before, after })).to.equal(line);
    });
  }

  it("have one for what changes alike in several containers", () => {
    const changes = ["oned", "sshd"].map((name) => ({
      path: `spec.containers[${name}].image`,
      before: "a",
      after: "b",
    }));
    const lines = fieldLines({ ...step, changes });
    expect(lines).to.deep.equal(["spec.containers[oned, sshd].image: a → b"]);
  });

  it("have the component first, then kinds by the alphabet, and former names", () => {
    const [b, a] = [roleStep("a", "b", "b"), roleStep("a", "b", "a")];
    const component = { ...b, kind: "OpenNebula" };
    expect(orderedSteps({ steps: [b, a, component] })).to.deep.equal([component, a, b]);
    const title = stepTitle({ ...step, operation: "rename", name: "two" });
    expect(title).to.equal("→ Role two (was one)");
  });
});

describe("the plan as a comment", () => {
  it("has no markup, line or mention of users' text", () => {
    const name = "a&commat;b @root <b>#1\n\n# x\u202E\u009B `";
    const text = markdownText([
      { ...quietPlan, stack: name },
      { ...grave, stack: name },
    ]);
    expect(text).to.contain(
      "Stack `` a&commat;b @root <b>#1 # x\\u202e\\u009b ` ``: nothing changes.",
    );
    expect(text).to.contain("a\\&commat;b @\u200broot \\<b\\>\\#\u200b1 \\# x");
    expect(text).to.contain("<summary>Stack a&amp;commat;b @\u200broot &lt;b&gt;#\u200b1 # x");
  });
});

describe("the plan at a terminal", () => {
  it("has sentences first, marked where they are grave, then fields", () => {
    expect(terminalText([quietPlan, grave])).to.equal(
      "Stack dev: nothing changes.\n\nStack dev, front-end one:\n  ! Something goes.\n\n" +
        "Fields:\n  ~ Role one\n      text: a → b\n",
    );
  });

  it("has the engine's sentence, or its plan with disagreements, below", () => {
    expect(terminalText([missing])).to.match(/\n\nPulumi's engine wasn't asked .*no pulumi\.\n$/);
    const same = { ...differing, chapters: planOf("a").chapters, disagreements: [] };
    expect(terminalText([planOf("a", [], same)])).to.contain("engine says the same of stack dev.");
    expect(terminalText([planOf("a", [], differing)])).to.contain(
      "\nWhat Pulumi's engine says:\n  ≠ drift\nStack dev, front-end one:\n  - b",
    );
  });
});

it("the plan for programs has a verdict, sentences, resources and what the engine says", () => {
  const parsed = (plan: Plan): unknown => JSON.parse(jsonText([plan]));
  expect(parsed(quietPlan)).to.deep.equal({
    verdict: "nothing",
    stacks: [{ stack: "dev", plan: [], resources: [] }],
  });
  expect(parsed(grave)).to.deep.nested.include({
    verdict: "grave",
    "stacks[0].plan[0]": {
      frontEnd: "one",
      sentences: [{ topic: "object", grave: true, text: "Something goes." }],
    },
    "stacks[0].resources[0].changes": ["text: a → b"],
    "stacks[0].resources[0].formerName": "one",
  });
  expect(parsed(missing)).to.have.nested.property("stacks[0].engine.missing", "no pulumi");
  const quiet = { ...differing, chapters: [] };
  expect(parsed(planOf("a", [], quiet))).to.deep.nested.include({
    "stacks[0].engine": { disagreements: ["drift"], plan: [], resources: [] },
  });
});

describe("the comment", () => {
  it("begins with the line by which it is found, has the plan open and the fields folded", () => {
    const text = markdownText([quietPlan, planOf("Something changes.", [roleStep("old", "new")])]);
    expect(text.startsWith(markerOf())).to.equal(true);
    expect(text.indexOf("- Something changes.")).to.be.lessThan(text.indexOf("<details>"));
    expect(text).to.contain("text: old → new").and.not.contain("Not all");
    expect(text).to.contain("Stack `dev`: nothing changes.");
  });

  const long = (words: string): Plan => planOf(words, [roleStep("a", "b".repeat(150))]);
  const plans = [
    ...Array.from({ length: 20 }, (_, i) => long(`Light ${String(i)}.`)),
    long("!Grave."),
  ];

  for (const [bytes, ...counts] of [
    [100_000, 20, 1, 21],
    [4_000, 20, 1, 10],
    [700, 11, 1, 0],
    [250, 0, 1, 0],
  ] as const) {
    it(`has the gravest sentences first, and the fields last (${String(bytes)} bytes)`, () => {
      const text = markdownText(plans, { bytes, rest: "[the summary](url)" });
      expect(Buffer.byteLength(text)).to.be.at.most(bytes);
      const found = [/Light/g, /Grave/g, /<details>/g].map((one) => text.match(one)?.length ?? 0);
      expect(found).to.deep.equal(counts, text);
      expect(text.includes("The whole plan is in [the summary](url).")).to.equal(counts[2] < 21);
    });
  }

  for (const text of ["@everyone", "<img src=x>", "a | b", "[link](x)", "`co de`", "**bold**"]) {
    it(`shows ${text} as it is`, () => {
      const lines = markdownText([planOf(text)]).split("\n");
      const line = lines.find((one) => one.startsWith("- ")) ?? "";
      const shown = line.replace(/\\(?=[^A-Za-z0-9])/g, "").replaceAll("\u200b", "");
      expect(shown).to.equal(`- ${text}`).and.not.to.equal(line);
    });
  }

  it("shows the names of arguments as code", () => {
    const text = markdownText([planOf("It restarts because `expose.type` changes.")]);
    expect(text).to.contain("- It restarts because `expose.type` changes.\n");
  });

  it("keeps a fence in a value from ending the block", () => {
    const text = markdownText([planOf("x", [roleStep("a", "a\n```\n# loud")])]);
    expect(text).to.contain("````diff");
  });
});
