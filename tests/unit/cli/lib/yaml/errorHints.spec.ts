import { expect } from "chai";
import { readYaml } from "../../../../../cli/lib/yaml/projectFile";
import { scratchForEach } from "../../../../support/scratch";

describe("a stack's file that YAML refuses", () => {
  const folder = scratchForEach();

  const refusal = (text: string): string => {
    folder.write("Pulumi.dev.yaml", text);
    try {
      readYaml(folder.at("Pulumi.dev.yaml"));
      return "";
    } catch (error) {
      return String(error);
    }
  };

  for (const [text, advice] of [
    ["config:\n  a:\n    schedule: */4 * * * *\n    b: 1\n", "In line 3, put the value in quotes."],
    ["config:\n  a:\n    - name:kvm2\n      b: 1\n", "In line 3, add a space after the colon."],
    ["config:\n\ta: 1\n", "In line 2, indent with spaces instead of tabs."],
    ["config:\n  a: 1\n\t\n  b: 1\n", "Line 3 has a tab"],
    ["config:\n  a:\n    -\t1\n", "Line 3 has a tab"],
    [
      "config:\n  a: { id: 12345678901234567 }\n",
      "more digits than Pulumi keeps; put it in quotes",
    ],
    ["config:\n  a:\n    id: 12345678901234567 # ours\n", "Line 3 has a number with more digits"],
    ["%YAML 1.2\n---\nconfig:\n  a: 1\n", "Line 1 names a version of YAML; leave it out."],
    ["config:\n  p:a:\u00A01\n", "Line 2 has a space from a web page"],
    ["config:\n  a: one\u2028two\n", "Line 2 has a line break from a web page"],
    ["config:\n\u00A0\u00A0a: 1\n", "Line 2 has a space from a web page"],
    ["a:\n  \u2013 name: kvm1\n", "Line 2 begins with a dash that is no hyphen"],
    ["config:\n  a: 1\n    b: 2\n", "In line 3, indent as far as in the line above."],
    ["config:\n  a: b: c\n", "In line 2, put the value in quotes, since it has a colon in it."],
    ["config:\n  a: 1\n  b = 2\n", "In line 3, write a colon and a space instead of =."],
    ["config:\n  a: 1\n---\nb: 1\n", "take that line out."],
    ["config:\n  a: [{ sshPort: 022 }]\n", "Line 2 has a number with a zero in front"],
    ["config:\n  p:monitorPort: 04124 # ours\n", "Line 2 has a number with a zero in front"],
    [
      "config:\n  a:\n    password: canary #canary\n",
      "Line 3 has a value that YAML takes for a comment",
    ],
  ] as const) {
    it(`gets the advice: ${advice}`, () => {
      expect(refusal(text)).to.contain(advice);
    });
  }

  for (const [line, advice, typed] of [
    ["<<: { b: 1 }\n    <<: { c: 1 }", "Line 4 has a second <<", "<<: [{ b: 1 }, { c: 1 }]"],
    ['"<<": { b: 1 }', "Line 3 has << in quotes; leave out the quotes", "<<: { b: 1 }"],
    ["~: 1", "Line 3 has a name that YAML takes for no name", '"~": 1'],
    ["b: [::1]", "Line 3 has a value that begins with a colon", 'b: ["::1"]'],
    ['b: "\\ud83d\\ude00"', "Line 3 has a character as two codes", "b: 😀"],
    ["\uFEFFb: 1", "Line 3 has an invisible character", "b: 1"],
    [`${"k".repeat(1001)}: 1`, "Line 3 has a name of over 1,000 characters", "k: 1"],
  ] as const) {
    it(`is taken after this advice: ${advice}`, () => {
      expect(refusal(`config:\n  a:\n    ${line}\n`)).to.contain(advice);
      expect(refusal(`config:\n  a:\n    ${typed}\n`)).to.equal("");
    });
  }

  for (const value of [
    "!Canary-2026",
    "*Canary-2026",
    "&Canary-2026",
    "#Canary-2026",
    "%Canary",
    "@Canary",
  ]) {
    it(`may have a password that begins with ${value.charAt(0)}, which isn't shown`, () => {
      const said = refusal(`config:\n  p:credentials:\n    oneadminPassword: ${value}\n`);
      expect(said)
        .to.match(/[Ll]ine 3.* put the value in quotes/)
        .and.not.to.contain("Canary");
      expect(refusal(`config:\n  p:credentials:\n    oneadminPassword: "${value}"\n`)).to.equal("");
    });
  }

  it("may have anything in a text of several lines", () => {
    expect(refusal("a:\n  content: |\n    \u2013 name: b\n    password: #x\n  b: 1\n")).to.equal(
      "",
    );
  });

  it("may have a comment behind the name of a Secret", () => {
    expect(refusal("a:\n  existingSecret: one #ours\n")).to.equal("");
  });

  it("may have long numbers that keep their digits, and tabs in JSON", () => {
    const own = ["a: 12345678901234567", "a: { id: '12345678901234567' }", "a: [1234567890123456]"];
    for (const line of own) expect(refusal(`config:\n  ${line}\n`), line).to.equal("");
    expect(refusal('{\n\t"config": {\n\t\n\t}\n}\n')).to.equal("");
  });

  it("shows none of its values", () => {
    expect(refusal('config:\n  a: "canary\n')).not.to.contain("canary");
    expect(refusal("config:\n  opennebula-kubernetes:name: one\n")).to.equal("");
  });
});
