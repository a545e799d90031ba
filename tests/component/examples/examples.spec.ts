import { readFileSync } from "node:fs";
import { basename, join, posix } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import { formatEvaluation } from "../../../cli/commands/manifests/report";
import type { Evaluation } from "../../../cli/lib/evaluate/evaluation";
import { packageName } from "../../../components/util";
import { OpenNebula, type OpenNebulaArgs } from "../../../index";
import { expectSnapshot } from "../../support/mocha/snapshot";
import { projectRoot } from "../../support/projectFiles";
import { evaluateFunction, evaluateInProcess } from "../../support/pulumi/evaluateInProcess";
import { listShippedStacks } from "../../support/pulumi/renderedManifests";

const examples = join(projectRoot, "examples");
const schema = readFileSync(join(projectRoot, "schema.json"), "utf8");

/** Compares the summary of an evaluation with its snapshot. */
function expectSummarySnapshot(name: string, evaluation: Evaluation): void {
  // Keep only resources and outputs, and mask name hashes, which change with every script of the image.
  const [shown = ""] = formatEvaluation(evaluation, ".").split("\n\nKnown after");
  expectSnapshot(`examples/${name}`, `${shown.replace(/-[0-9a-f]{8}\b/g, "-<hash>")}\n`);
}

describe("offline evaluation of the shipped stacks", () => {
  for (const { title, directory: cwd, stack, program } of listShippedStacks()) {
    it(`matches the snapshot and has no warnings: ${title}`, async () => {
      const first = await evaluateInProcess({ cwd, stack, program });
      // The large example contains plaintext placeholder passwords, so that warning is expected.
      const others = first.warnings.filter((text) => !text.includes(" in plaintext."));
      expect(others).to.deep.equal([]);
      if (cwd !== projectRoot) expectSummarySnapshot(basename(cwd), first);
    });
  }

  it("is deterministic", async () => {
    const cwd = join(examples, "cloud");
    const [first, second] = [await evaluateInProcess({ cwd }), await evaluateInProcess({ cwd })];
    expect(formatEvaluation(second, ".")).to.equal(formatEvaluation(first, "."));
    expect(second.files.map(({ text }) => text)).to.deep.equal(
      first.files.map((file) => file.text),
    );
  });
});

describe("the YAML example", () => {
  it("matches the snapshot and exports only existing outputs", async () => {
    const text = readFileSync(join(examples, "yaml", "Pulumi.yaml"), "utf8");
    const { resources, outputs } = load(text) as {
      resources: { one: { type: string; properties: OpenNebulaArgs } };
      outputs: Record<string, string>;
    };
    expect(resources.one.type).to.equal(`${packageName}:OpenNebula`);
    const evaluation = await evaluateFunction(() => {
      const frontEnd = new OpenNebula("one", resources.one.properties);
      const names = Object.values(outputs).map((value) => /^\$\{one\.(\w+)\}$/.exec(value)?.[1]);
      return Object.fromEntries(names.map((name = "") => [name, Reflect.get(frontEnd, name)]));
    });
    expect(Object.keys(evaluation.outputs).sort()).to.deep.equal(Object.keys(outputs).sort());
    expectSummarySnapshot("yaml", evaluation);
  });
});

describe("the cloud-yaml example", () => {
  /** Replaces passwords and IDs that OpenNebula assigns with null. */
  const maskGeneratedValues = (value: unknown): unknown =>
    JSON.parse(
      JSON.stringify(value)
        .replaceAll(/"\$\{\w+Id\}"/g, "null")
        .replaceAll(/"password":("\$\{[^}]*\}"|\{[^}]*\})/g, '"password":null'),
    );

  it("declares the same resources as the TypeScript cloud example", async () => {
    const file = load(readFileSync(join(examples, "cloud-yaml", "Pulumi.yaml"), "utf8"));
    const { resources } = file as {
      resources: Record<string, { type: string; properties: object }>;
    };
    const { resources: evaluated } = await evaluateInProcess({
      cwd: join(examples, "cloud"),
      stack: "dev",
    });
    for (const { type, inputs } of evaluated.filter((resource) =>
      resource.type.startsWith("opennebula"),
    )) {
      const short = type.replace(/:.*:/, ":");
      const declared = Object.values(resources).find((resource) => resource.type === short);
      expect(maskGeneratedValues(declared?.properties), short).to.deep.equal(
        maskGeneratedValues(inputs),
      );
    }
  });
});

describe("the examples for generated SDKs", () => {
  /** For each example, patterns that match the package's type names and the exported outputs. */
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
    it(`use only types and outputs in the schema, and declare the package (${file})`, () => {
      const text = readFileSync(join(examples, file), "utf8");
      const findNames = (pattern: RegExp): string[] => [
        ...new Set([...text.matchAll(pattern)].map(([, name = ""]) => name)),
      ];
      const names = findNames(types);
      expect(names).to.include.members(["OpenNebula", "Image", "Expose", "ServiceType"]);
      for (const name of names) expect(schema).to.include(`${packageName}:index:${name}"`);
      const exported = findNames(outputs).map((name) =>
        name.replace(/^[A-Z]|_[a-z]/g, (part) =>
          part.length === 1 ? part.toLowerCase() : part.slice(1).toUpperCase(),
        ),
      );
      expect(exported).to.include.members(["endpoints", "sshPublicKey", "oneadminPassword"]);
      for (const name of exported) expect(schema).to.include(`"${name}": {`);
      const [directory = ""] = file.split("/");
      const project = readFileSync(join(examples, directory, "Pulumi.yaml"), "utf8");
      expect(load(project)).to.deep.include({ packages: { [packageName]: "../.." } });
    });
  }

  it("name the module of a release's Go SDK", () => {
    const { language } = JSON.parse(schema) as { language: { go: { importBasePath: string } } };
    const program = readFileSync(join(examples, "go", "main.go"), "utf8");
    expect(program).to.contain(posix.dirname(language.go.importBasePath));
  });
});
