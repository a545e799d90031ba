import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { compileFunction } from "node:vm";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { transformSync } from "esbuild";
import { resolveSettings } from "../../../components/resolve";
import type { OpenNebulaArgs } from "../../../index";
import { requireInitialized } from "../../support/mocha/requireInitialized";
import { projectRoot } from "../../support/projectFiles";
import { listPages, readExamples, readReadmeProgram } from "../../support/util/manualExamples";
import { runCommand } from "../../support/util/runCommand";
import { sampleKeys } from "../../support/util/sampleKeys";
import { createTempDir, TempDir } from "../../support/util/tempDir";

const readText = (path: string): string => readFileSync(join(projectRoot, path), "utf8");
const listMatches = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, match = ""]) => match);

/** What an example may use without declaring it, in addition to the README's program. */
const context = `
import * as k8s from "@pulumi/kubernetes";
import * as opennebula from "@pulumi/opennebula";
declare const provider: opennebula.Provider;
const cluster = { kubeconfig: "{}" };
const args = { version: "7.4.0", image: { reference: "registry.example.net/opennebula:7.4.0" } };
`;

function isFragment(example: string): boolean {
  return /^(\/\/.*\n)*(\w+:|\.\.\.)/.test(example);
}

function toProgram(example: string): string {
  if (example.startsWith("import ")) return example;
  if (isFragment(example)) return readReadmeProgram(example);
  return `${readReadmeProgram()}${context}{\n${example}}\n`;
}

/** Returns a valid value for a key of the stack configuration. */
function getSampleValue(key: string): string {
  if (key === "registry") return "registry.example.net/cloud";
  if (key.endsWith("privateKey")) return sampleKeys.openssh.privateKey;
  if (/certificate$/i.test(key)) return rootCertificates[0] ?? "";
  return `value-of-${key.replaceAll(/\W/g, "-")}`;
}

/** Returns a substitute for Pulumi's SDK whose values are plain, so that validation doesn't defer them. */
function createSdk(stack: string, getValue: (key: string) => string): object {
  return {
    getStack: () => stack,
    secret: (value: unknown) => value,
    Config: class {
      get = getValue;
      getSecret = getValue;
      require = getValue;
      requireSecret = getValue;
      getObject = () => undefined;
      requireObject = () => ({ version: "7.4.0", image: { build: { skipPush: true } } });
    },
    StackReference: class {
      requireOutput = (name: string) =>
        name === "endpoints"
          ? pulumi.output({ xmlrpc: "http://192.0.2.60:2633/RPC2" })
          : getSampleValue(name);
    },
  };
}

/** Runs a program, and returns the inputs of its last front-end, the configuration keys that it reads and its exports. */
function evaluate(program: string): { args: OpenNebulaArgs; keys: string[]; outputs: string[] } {
  const keys: string[] = [];
  const frontEnds: OpenNebulaArgs[] = [];
  const [stack = "dev"] = listMatches(program, /getStack\(\) === "(.+?)"/g);
  const modules: Record<string, object> = {
    "@pulumi/pulumi": createSdk(stack, (key) => {
      keys.push(key);
      return getSampleValue(key);
    }),
    "@pulumi/kubernetes": { Provider: Object },
    "opennebula-kubernetes": {
      OpenNebula: function (_name: string, args: OpenNebulaArgs) {
        frontEnds.push(args);
      },
    },
  };
  // A directory is in the user's project, so any existing one stands in for it.
  const directory = JSON.stringify(join(projectRoot, "docker", "verify"));
  const source = program.replaceAll(/(?<=directory: )".+?"/g, directory);
  const { code } = transformSync(source, { loader: "ts", format: "cjs" });
  const module = { exports: {} };
  const parameters = [module, (name: string) => modules[name]];
  Reflect.apply(compileFunction(code, ["module", "require"]), undefined, parameters);
  return { args: requireInitialized(frontEnds.at(-1)), keys, outputs: Object.keys(module.exports) };
}

describe("the manual's TypeScript examples", () => {
  const pages = ["README.md", ...listPages("docs")];
  const manual = pages.map(readText).join("\n");
  const template = readText("examples/template/index.ts");
  const examples = pages.flatMap((page) =>
    readExamples(page).map((text, index) => ({ name: `${page}-${index + 1}`, text })),
  );

  it("compile in the README's project", async () => {
    const project = new TempDir(createTempDir());
    symlinkSync(join(projectRoot, "node_modules"), project.resolve("node_modules"));
    for (const { name, text } of examples) project.write(`${name}.ts`, toProgram(text));
    project.write("template.ts", template);
    const paths = {
      "opennebula-kubernetes": [join(projectRoot, "bin/index.d.ts")],
      "@pulumi/opennebula": [join(projectRoot, "tests/fixtures/opennebula/index.ts")],
    };
    const base = join(projectRoot, "examples/minimal/tsconfig.json");
    const config = { extends: base, compilerOptions: { paths }, include: ["*.ts", "docs"] };
    project.write("tsconfig.json", JSON.stringify(config));
    const compiler = join(projectRoot, "node_modules/typescript-native/lib/tsc.js");
    const options = { cwd: project.path, seconds: 170 };
    const { code, stdout } = await runCommand(process.execPath, [compiler, "--noEmit"], options);
    expect(code, stdout).to.equal(0);
  });

  for (const { name, text } of examples) {
    if (!isFragment(text) && !text.includes("new OpenNebula(")) continue;
    it(`have valid inputs: ${name}`, () => {
      const { args, keys } = evaluate(toProgram(text));
      expect(() => resolveSettings("one", args)).not.to.throw();
      // A key is named after its input, so that `config set --path` sets the same input in a clone.
      for (const key of keys.filter((candidate) => candidate !== "registry")) {
        expect(args).to.have.nested.property(key, getSampleValue(key));
      }
    });
  }

  it("read every configuration key that a command sets", () => {
    const read = listMatches(manual, /\bconfig\.\w+(?:<.*>)?\("(.+?)"\)/g);
    const commands = [
      ...manual.matchAll(
        /pulumi config set((?: --stack \S+| --\w+)*) '?([a-z][\w.[\]]*)(?=['`\s])/g,
      ),
    ];
    const keys = commands.map(([, flags = "", key = ""]) =>
      flags.includes("--path") ? key.replace(/[.[].*/, "") : key,
    );
    expect(keys).to.include("backup.password");
    expect(keys.filter((key) => !read.includes(key))).to.deep.equal([]);
  });

  it("export every output that a command reads, in the README and the template", () => {
    const read = listMatches(manual, /pulumi stack output(?: --stack \S+| --show-secrets)* (\w+)/g);
    expect(read).to.include("prepareCommand");
    for (const program of [readReadmeProgram(), template]) {
      expect(evaluate(program).outputs).to.include.members(read);
    }
  });
});
