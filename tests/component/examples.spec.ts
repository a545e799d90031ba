import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import { summary } from "../../cli/commands/manifests/summary";
import type { Evaluation } from "../../cli/lib/evaluate/evaluate";
import { packageName } from "../../components/util";
import { OpenNebula, type OpenNebulaArgs } from "../../index";
import { rehearseFunction, rehearseHere } from "../support/inProcess";
import { projectFolder } from "../support/projectFiles";
import { shippedStacks } from "../support/rehearsed";

const examples = join(projectFolder, "examples");
const schema = readFileSync(join(projectFolder, "schema.json"), "utf8");

/** Compares what a rehearsal shows with the reviewed text, which UPDATE_SNAPSHOTS=1 writes again. */
function expectReviewed(name: string, rehearsal: Evaluation): void {
  const file = join(projectFolder, "tests", "snapshots", `${name}.txt`);
  // Resources and outputs; names that end in a hash change with each script of the image.
  const [shown = ""] = summary(rehearsal, ".").split("\n\nKnown after");
  const text = `${shown.replace(/-[0-9a-f]{8}\b/g, "-<hash>")}\n`;
  if (process.env["UPDATE_SNAPSHOTS"] === "1") writeFileSync(file, text);
  expect(text).to.equal(readFileSync(file, "utf8"));
}

describe("the rehearsal of what is shipped", () => {
  for (const { title, folder: cwd, stack, program } of shippedStacks()) {
    it(`is what was reviewed, and has no warnings: ${title}`, async () => {
      const first = await rehearseHere({ cwd, stack, program });
      // The file of a large cloud has passwords that say so themselves.
      const others = first.warnings.filter((text) => !text.startsWith("Everybody who reads"));
      expect(others).to.deep.equal([]);
      if (cwd !== projectFolder) expectReviewed(basename(cwd), first);
    });
  }

  it("is the same each time", async () => {
    const cwd = join(examples, "cloud");
    const [first, second] = [await rehearseHere({ cwd }), await rehearseHere({ cwd })];
    expect(summary(second, ".")).to.equal(summary(first, "."));
    expect(second.files.map(({ text }) => text)).to.deep.equal(first.files.map((f) => f.text));
  });
});

describe("the example in YAML", () => {
  it("deploys what was reviewed, and exports outputs that there are", async () => {
    const text = readFileSync(join(examples, "yaml", "Pulumi.yaml"), "utf8");
    const { resources, outputs } = load(text) as {
      resources: { one: { type: string; properties: OpenNebulaArgs } };
      outputs: Record<string, string>;
    };
    expect(resources.one.type).to.equal(`${packageName}:OpenNebula`);
    const found = await rehearseFunction(() => {
      const frontEnd = new OpenNebula("one", resources.one.properties);
      const names = Object.values(outputs).map((value) => /^\$\{one\.(\w+)\}$/.exec(value)?.[1]);
      return Object.fromEntries(names.map((name = "") => [name, Reflect.get(frontEnd, name)]));
    });
    expect(Object.keys(found.outputs).sort()).to.deep.equal(Object.keys(outputs).sort());
    expectReviewed("yaml", found);
  });
});

describe("the cloud in YAML", () => {
  /** With null for numbers that only OpenNebula gives, and for passwords. */
  const plain = (value: unknown): unknown =>
    JSON.parse(
      JSON.stringify(value)
        .replaceAll(/"\$\{\w+Id\}"/g, "null")
        .replaceAll(/"password":("\$\{[^}]*\}"|\{[^}]*\})/g, '"password":null'),
    );

  it("is the one of the program beside it", async () => {
    const file = load(readFileSync(join(examples, "cloud-yaml", "Pulumi.yaml"), "utf8"));
    const { resources } = file as {
      resources: Record<string, { type: string; properties: object }>;
    };
    const { resources: made } = await rehearseHere({ cwd: join(examples, "cloud"), stack: "dev" });
    for (const { type, inputs } of made.filter((one) => one.type.startsWith("opennebula"))) {
      const short = type.replace(/:.*:/, ":");
      const declared = Object.values(resources).find((one) => one.type === short);
      expect(plain(declared?.properties), short).to.deep.equal(plain(inputs));
    }
  });
});

describe("an example in a language whose SDK is generated", () => {
  /** A pattern for the names of types of the package, and one for the outputs that are exported. */
  const languages: Readonly<Record<string, readonly [types: RegExp, outputs: RegExp]>> = {
    "python/__main__.py": [
      /(?<=import .*)\b([A-Z][A-Za-z]*?)(?:Args)?(?=,|\n)/g,
      /front_end\.([a-z_]+)/g,
    ],
    "go/main.go": [
      /opennebula\.(?:New)?([A-Z][A-Za-z]*?)(?:Args|LoadBalancer)?\b/g,
      /frontEnd\.([A-Z][A-Za-z]+)/g,
    ],
    "csharp/Program.cs": [
      /(?:new |= )([A-Z][A-Za-z]*?)(?:Args)?(?:\(| \{|\n|\.LoadBalancer)/g,
      /frontEnd\.([A-Z][A-Za-z]+)/g,
    ],
    "java/src/main/java/one/App.java": [
      /com\.pulumi\.opennebulakubernetes\.(?:[a-z]+\.)?([A-Z][A-Za-z]*?)(?:Args)?;/g,
      /frontEnd\.([a-z][A-Za-z]+)\(\)/g,
    ],
  };

  for (const [file, [types, outputs]] of Object.entries(languages)) {
    it(`has types and outputs of the package, and adds it to its project (${file})`, () => {
      const text = readFileSync(join(examples, file), "utf8");
      const found = (pattern: RegExp): string[] => [
        ...new Set([...text.matchAll(pattern)].map(([, name = ""]) => name)),
      ];
      const names = found(types);
      expect(names).to.include.members(["OpenNebula", "Image", "Expose", "ServiceType"]);
      for (const name of names) expect(schema).to.include(`${packageName}:index:${name}"`);
      const exported = found(outputs).map((name) =>
        name.replace(/^[A-Z]|_[a-z]/g, (part) =>
          part.length === 1 ? part.toLowerCase() : part.slice(1).toUpperCase(),
        ),
      );
      expect(exported).to.include.members(["endpoints", "sshPublicKey", "oneadminPassword"]);
      for (const name of exported) expect(schema).to.include(`"${name}": {`);
      const [folder = ""] = file.split("/");
      const project = readFileSync(join(examples, folder, "Pulumi.yaml"), "utf8");
      expect(load(project)).to.deep.include({ packages: { [packageName]: "../.." } });
    });
  }

  it("imports the SDK for Go by the path that the release gives it", () => {
    const { language } = JSON.parse(schema) as { language: { go: { importBasePath: string } } };
    const program = readFileSync(join(examples, "go", "main.go"), "utf8");
    expect(program).to.contain(`opennebula "${language.go.importBasePath}"`);
  });
});
