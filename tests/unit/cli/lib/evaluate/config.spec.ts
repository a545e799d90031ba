import { tmpdir } from "node:os";
import { expect } from "chai";
import {
  neededSetting,
  readStackConfig,
  type StackConfig,
} from "../../../../../cli/lib/evaluate/config/stackConfig";
import { readProject, type Project } from "../../../../../cli/lib/yaml/projectFile";
import { scratchForEach } from "../../../../support/scratch";

const declared = `
name: sample
runtime: nodejs
config:
  plain: { type: string, default: hello }
  size: { type: integer, default: 3 }
  enabled: { type: boolean, default: true }
  names: { type: array, items: { type: string }, default: [a, b] }
  group: { type: object, default: {} }
  sizes: { type: array, items: { type: array, items: { type: integer } }, default: [] }
  needed: { type: string }
  tls:proxy: { type: string }
  hidden: { default: nothing, secret: true }
  sealed: { type: integer, value: 0 }
  odd: { type: List<String>, default: {} }
  kubernetes:context: { value: kind }
`;

describe("the stack's configuration", () => {
  const folder = scratchForEach();
  const project = (): Project => readProject(folder.path);

  beforeEach(() => {
    folder.write("Pulumi.yaml", declared);
  });

  function read(
    stackFile: string | Buffer,
    needed?: Parameters<typeof readStackConfig>[2],
  ): StackConfig {
    folder.write("Pulumi.dev.yaml", stackFile);
    return readStackConfig(project(), "dev", needed);
  }

  it("starts from the project's defaults", () => {
    expect(read("config: { sample:needed: x }").values).to.deep.equal({
      "sample:plain": "hello",
      "sample:size": "3",
      "sample:enabled": "true",
      "sample:names": '["a","b"]',
      "sample:group": "{}",
      "sample:sizes": "[]",
      "sample:needed": "x",
      "sample:hidden": "nothing",
      "sample:sealed": "0",
      "sample:odd": "{}",
      "kubernetes:context": "kind",
    });
  });

  it("takes keys with the project's name, without it and in the old form", () => {
    const { values } = read("config: { sample:needed: x, size: 5, sample:config:plain: old }");
    expect(values["sample:needed"]).to.equal("x");
    expect(values["sample:size"]).to.equal("5");
    expect(values["sample:plain"]).to.equal("old");
  });

  it("puts a placeholder in the place of what is encrypted, however deep", () => {
    const { values, secretKeys } = read(
      "config: { needed: { secure: AAAB }, size: { secure: AAAD }, group: { user: me, keys: [{ secure: AAAC }] } }",
    );
    expect(values["sample:needed"]).to.equal("placeholder-for-needed");
    expect(values["sample:group"]).to.equal('{"user":"me","keys":["placeholder-for-group-keys"]}');
    expect(secretKeys).to.have.members(
      ["group", "hidden", "needed", "size"].map((key) => `sample:${key}`),
    );
  });

  it("says which stacks there are", () => {
    folder.write("Pulumi.prod.yaml");
    expect(() => readStackConfig(project(), "dev")).to.throw(
      /There is no stack "dev".*There is: prod; choose one with --stack\./,
    );
  });

  it("does with the defaults where a project has no stack files", () => {
    folder.write("Pulumi.yaml", "name: sample\nruntime: nodejs\nconfig: { a: b }\n");
    expect(readStackConfig(project(), "dev").values).to.deep.equal({ "sample:a": "b" });
  });

  it("refuses the clear text of a secret whose type is declared", () => {
    const secret = "config: { a: { type: string, secret: true } }\n";
    folder.write("Pulumi.yaml", `name: sample\nruntime: nodejs\n${secret}`);
    expect(() => read("config: { a: canary }")).to.throw(
      /- a: is declared as a secret, but its value isn't encrypted; .*"pulumi config set --secret a"/,
    );
    expect(() => read("config: { a: canary }")).not.to.throw(/canary/);
    expect(read("config: { a: { secure: AAAB } }").secretKeys).to.deep.equal(["sample:a"]);
  });

  it("has placeholders for what only an ESC environment has", () => {
    const { values, secretKeys, warnings } = read("environment: [base]\nconfig: { size: 5 }\n");
    expect(values).to.include({ "sample:needed": "placeholder-for-needed", "sample:size": "5" });
    expect(secretKeys).to.deep.equal(["sample:hidden"]);
    expect(warnings.join()).to.match(
      /Pulumi\.dev\.yaml imports ESC environments, .* Placeholders stand for needed\.$/,
    );
  });

  it("has a value of the type that a program needs, where it names a setting itself", () => {
    const lacks = "Missing required configuration variable 'sample:count'\n\tplease set a value";
    const missing = neededSetting(lacks, new Map());
    expect(missing).to.deep.equal(["sample:count", undefined]);
    const known = new Map(missing && [missing]);
    expect(neededSetting(lacks, known)).to.equal(undefined);
    const kinds = { number: "1", boolean: "false", JSON: "{}" };
    for (const [kind, text] of Object.entries(kinds)) {
      const refusal = `Configuration 'sample:count' value 'x' is not a valid ${kind}`;
      const typed = new Map([neededSetting(refusal, known) ?? ["", undefined]]);
      expect(read("environment: [base]", typed).values).to.include({ "sample:count": text });
    }
  });

  it("is read in UTF-8 and UTF-16", () => {
    const text = "\ufeffconfig: { needed: é }\r\n";
    const little = Buffer.from(text, "utf16le");
    for (const bytes of [text, little, Buffer.from(little).swap16()]) {
      expect(read(bytes).values).to.include({ "sample:needed": "é" });
    }
  });

  const wrong = "plain: [a], size: much, enabled: 7, names: me, group: [], sizes: [[1, a]]";
  for (const [title, stack, told, hidden = "canary"] of [
    [
      "a setting with and without its prefix",
      "config: { sample:needed: canary, needed: b }",
      /`sample:needed` and `needed` are the same setting; leave out one of the two/,
    ],
    ["settings outside of `config`", "sample:needed: canary", /have no `config:` above them/],
    [
      "every wrong value at once",
      `config: { ${wrong} }`,
      /stack "dev".*plain: must be a text.*size: must be an integer\..*enabled: must be true or false\..*names: must be a list\..*group: must be a map.*sizes: must be an integer.*needed: has no value and no default/s,
      "much",
    ],
    ["a file that can't be parsed", "config:\n  password: [canary\n", /Pulumi\.dev\.yaml/],
    ["other encodings", Buffer.from("config: { a: é }", "latin1"), /dev\.yaml: .* UTF-8; save it/],
  ] as const) {
    it(`refuses ${title}, and shows no value`, () => {
      const refusal = expect(() => read(stack)).to.throw(told);
      refusal.with.property("message").that.does.not.contain(hidden);
    });
  }
});

it("a project has a file Pulumi.yaml", () => {
  expect(() => readProject(tmpdir())).to.throw(/There is no Pulumi\.yaml in/);
});
