import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { findExecutable } from "../../../../cli/lib/util/executables";
import { UserProject, renderProgram } from "../../../support/cli/userProject";
import type { SkipReason } from "../../../support/mocha/prerequisites";
import { skipBecause } from "../../../support/mocha/skip";
import { projectRoot, readFixture } from "../../../support/projectFiles";
import { findExecutableOnPath } from "../../../support/util/findExecutable";
import { type CommandResult, runCommand } from "../../../support/util/runCommand";

interface Language {
  /** Directory in examples/. */
  readonly directory: string;
  readonly program: string;
  /** Commands that install the dependencies and build the project. */
  readonly prepare: readonly (readonly string[])[];
}

const sdk = "example.com/pulumi-opennebula-kubernetes/sdk/go";
const pip = ["-m", "pip", "install", "--quiet", "--requirement", "requirements.txt"];

const languages: Readonly<Record<string, Language>> = {
  YAML: { directory: "yaml", program: "Pulumi.yaml", prepare: [] },
  Go: {
    directory: "go",
    program: "main.go",
    prepare: [
      [
        "go",
        "mod",
        "edit",
        `-require=${sdk}@v0.0.0`,
        `-replace=${sdk}=./sdks/opennebula-kubernetes`,
      ],
      ["go", "mod", "tidy"],
      ["go", "build", "-o", "/dev/null", "."],
    ],
  },
  Java: {
    directory: "java",
    program: "src/main/java/one/App.java",
    prepare: [["mvn", "--quiet", "--no-transfer-progress", "compile"]],
  },
  Python: {
    directory: "python",
    program: "__main__.py",
    prepare: [
      ["python3", "-m", "venv", "venv"],
      [join("venv", "bin", "python"), ...pip],
    ],
  },
};

async function prepareProject(
  project: ExampleProject,
  { directory, prepare }: Language,
): Promise<SkipReason> {
  if (directory === "yaml") {
    // The examples in other languages don't enable tproxy.
    project.change("Pulumi.yaml", "      tproxy:\n        enabled: true\n", "");
    const host = "pulumi-language-yaml";
    return findExecutable(host) === undefined
      ? `the language host ${host} isn't installed`
      : undefined;
  }
  for (const [tool = "", ...args] of prepare) {
    const isInProject = tool.startsWith("venv");
    if (!isInProject && findExecutableOnPath(tool, process.env) === undefined) {
      return `no ${tool} on PATH`;
    }
    const { code, stdout, stderr } = await project.run(
      isInProject ? join(project.directory, tool) : tool,
      ...args,
    );
    expect(code, stderr + stdout).to.equal(0);
  }
  return undefined;
}

const reference = "registry.example.net/cloud/opennebula";

// The Node.js equivalent of the examples.
const nodeProgram = `const { OpenNebula } = require(${JSON.stringify(projectRoot)});
const frontEnd = new OpenNebula("one", {
  version: "7.4.0",
  image: { reference: "registry.example.net/cloud/opennebula:7.4.0" },
  expose: { type: "LoadBalancer" },
});
exports.endpoints = frontEnd.endpoints;`;

/** A copy of an example in another language, set up as a user's project. */
class ExampleProject extends UserProject {
  constructor(language: string) {
    super({});
    const sdk = join(projectRoot, "tests", "fixtures", "sdks", language);
    if (existsSync(sdk)) cpSync(sdk, this.directory, { recursive: true });
    cpSync(join(projectRoot, "examples", language), this.directory, { recursive: true });
    this.write(".gitignore", "venv\nnode_modules\n__pycache__\nrehearsal\ntarget\n");
  }

  /** Replaces text in a file of the example. Throws if the file doesn't contain the text. */
  change(name: string, from: string, to: string): void {
    const text = this.read(name);
    if (!text.includes(from)) throw new Error(`${name} of the example has no ${from}.`);
    this.write(name, text.replaceAll(from, to));
  }

  /** Runs a command in the project. */
  run(command: string, ...args: string[]): Promise<CommandResult> {
    return runCommand(command, args, { cwd: this.directory, seconds: 580 });
  }
}

for (const [name, language] of Object.entries(languages)) {
  describe(`offline evaluation of a ${name} program`, function () {
    this.timeout(600_000);
    let project: ExampleProject;

    before(async function () {
      project = new ExampleProject(language.directory);
      const skipReason = await prepareProject(project, language);
      if (skipReason !== undefined) skipBecause(this, skipReason);
    });

    it("renders the same manifests as the equivalent Node.js program", async () => {
      const { code, stdout, stderr } = await project.render();
      expect(code, stderr + stdout).to.equal(0);
      const { manifests } = await renderProgram({ "index.js": nodeProgram });
      expect(project.readManifests()).to.deep.equal(manifests);
      expect(stdout).to.contain("  └─ OpenNebula one\n     ├─ ");
      expect(stdout).to.contain("xmlrpc: https://one.load-balancer.invalid:2633/RPC2");
      expect(stdout).to.contain("oneadminPassword: [secret]");
    });

    it("prints a plan against another commit", async () => {
      project.commit();
      project.change(language.program, `${reference}:7.4.0`, `${reference}:next`);
      const { code, stdout, stderr } = await project.runCli("diff", ["--base", "HEAD"]);
      expect(code, stderr).to.equal(3);
      expect(stdout).to.contain("Stack dev, front-end one:");
      expect(stdout).to.contain(`${reference}:next`);
    });

    it("reports the component's validation error without a stack trace", async () => {
      project.change(language.program, `${reference}:next`, "what an image");
      const { code, stdout, stderr } = await project.render();
      expect(code, stdout).to.equal(1);
      expect(stderr).to.match(/^OpenNebula "one" has 1 invalid input:\n {2}- image/);
      expect(stderr).not.to.contain("Traceback");
      project.change(language.program, "what an image", `${reference}:7.4.0`);
    });

    if (name === "Go") {
      it("keeps placeholders out of the files that the program saves, and keeps its paths", async () => {
        project.write("key.saved", "deployed");
        project.change("main.go", "import (", 'import (\n"os"');
        project.change(
          "main.go",
          "return nil",
          `ctx.Export("saved", frontEnd.SshPublicKey.ApplyT(func(key string) (string, error) {
            directory, _ := os.Getwd()
            return key + " in " + directory, os.WriteFile(directory+"/key.saved", []byte(key), 0o600)
          }))
          return nil`,
        );
        const { code, stdout, stderr } = await project.render("--json");
        expect(code, stderr).to.equal(0);
        expect(stdout).to.match(new RegExp(`"saved": "placeholder-for-\\S+ in ${project.path}"`));
        expect(project.read("key.saved")).to.equal("deployed");
      });
    }

    if (name !== "Python") return;

    it("keeps placeholders out of the files that the program saves", async () => {
      const saved = ["plain", "path", "shell", "old"].map((base) => `${base}.saved`);
      for (const file of saved) project.write(file, "deployed");
      project.write("saving.py", readFixture("programs/saving.py"));
      project.change("__main__.py", "import pulumi\n", "import pulumi\nimport saving\n");
      const { code, stdout, stderr } = await project.render("--json");
      project.change("__main__.py", "import saving\n", "");
      expect(code, stderr).to.equal(0);
      expect(saved.map((file) => project.read(file))).to.deep.equal(saved.map(() => "deployed"));
      expect(existsSync(project.resolve("keys"))).to.equal(false);
      expect(stdout).to.contain('"readBack": "placeholder-for-admin-id"');
    });

    it("redacts secrets of the program and its configuration, also in errors", async () => {
      const program = "__main__.py";
      const secret = `credentials={"oneadminPassword": pulumi.Output.secret("canary-in-python")},`;
      project.change(program, `    version=`, `    ${secret}\n    version=`);
      const { code, stdout, stderr } = await project.render("--json");
      expect(code, stderr).to.equal(0);
      const text = stdout + stderr + JSON.stringify(project.readManifests());
      expect(text).not.to.contain("canary-in-python");
      expect(text).not.to.contain(Buffer.from("canary-in-python").toString("base64"));
      project.write("Pulumi.dev.yaml", "config: { one-in-python:password: canary-in-config }\n");
      project.write("names.py", `import pulumi\nname = pulumi.Config().require("password")\n`);
      const throwing = `import names\nraise ValueError("bad: " + names.name)\n`;
      project.change(program, "import pulumi\n", `import pulumi\n${throwing}`);
      const failed = await project.render();
      expect(failed.stderr).to.equal("bad: [secret]\n");
      expect((await project.render("--debug")).stderr).to.contain("Traceback");
    });
  });
}
