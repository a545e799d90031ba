import { chmodSync, existsSync, readdirSync, realpathSync, statSync, symlinkSync } from "node:fs";
import { basename } from "node:path";
import { expect } from "chai";
import { UserProject } from "../../../support/cli/userProject";
import { useTools } from "../../../support/mocha/tools";
import { readFixture } from "../../../support/projectFiles";
import { createTempDir } from "../../../support/util/tempDir";

const saved = ["key", "async", "stream", "address", "shell", "setting", "awaited", "old", "token"];

function createProject(main: string, program: string): UserProject {
  return new UserProject({
    "Pulumi.yaml": `name: sample\nruntime: nodejs\nmain: ${main}\n`,
    "Pulumi.dev.yaml": "config: { sample:token: { secure: ciphertext } }\n",
    "package.json": "{}",
    ".gitignore": "node_modules\n*.saved\n",
    [main]: program,
    ...Object.fromEntries(saved.map((name) => [`${name}.saved`, "deployed"])),
  });
}

/** Returns the mode and content of each file, including those that git ignores. */
function readTree(project: UserProject): Record<string, string> {
  const names = readdirSync(project.path).filter((name) => !/^(\.git|node_modules)$/.test(name));
  return Object.fromEntries(
    names.map((name) => {
      const stats = statSync(project.resolve(name));
      return [name, `${stats.mode} ${stats.isFile() ? project.read(name) : "directory"}`];
    }),
  );
}

describe("the user's files in an offline evaluation", () => {
  useTools("git");
  const program = readFixture("programs/saving.js");

  it("are unchanged after `diff` of a program that saves generated values", async () => {
    const project = createProject("index.js", program);
    project.commit();
    const before = readTree(project);
    const flags = ["--base", "HEAD"];
    const { code, stdout, stderr } = await project.runCli("diff", flags, {
      API_TOKEN: "real",
    });
    expect(code, stdout + stderr).to.equal(0);
    expect(readTree(project)).to.deep.equal(before);
  });

  it("are unchanged after `manifests` in TypeScript, whose objects hold the callbacks' results", async () => {
    const project = createProject("index.ts", program);
    const before = readTree(project);
    const { code, stdout, stderr } = await project.render();
    expect(code, stdout + stderr).to.equal(0);
    expect(readTree(project)).to.have.keys(...Object.keys(before), "rehearsal");
    expect(readTree(project)).to.deep.include(before);
    expect(Object.values(project.readManifests()).join())
      .to.contain("readBack: placeholder-for-admin-publicKeyPem")
      .and.contain("command: placeholder-for-results-command")
      .and.contain("known: from-a-tool");
  });

  it("still get what a program writes for its tools before it has a placeholder", async () => {
    const project = createProject(
      "index.js",
      `new (require("@pulumi/pulumi").Config)().requireSecret("token");
      require("fs").writeFileSync("values.txt", "known");
      exports.text = require("child_process").execSync("cat values.txt", { env: process.env }).toString();
      require("fs").writeFileSync("token.saved", new (require("@pulumi/pulumi").Config)().require("token").slice(12));`,
    );
    const { stdout, stderr } = await project.render("--json");
    expect(stdout, stderr).to.contain('"text": "known"');
    expect(project.read("token.saved")).to.equal("deployed");
  });
});

// Pulumi starts a compiled program's `binary` as it is, so a script can stand in for one.
describe("the user's files in an offline evaluation of a compiled program", () => {
  useTools("git");

  it("are unchanged in the whole repository, while the program reads them and its own", async () => {
    const outside = new UserProject({ "sdk.txt": "sdk", "linked.saved": "deployed" });
    const project = new UserProject({
      ".gitignore": "node_modules\n*.saved\n",
      "certs/ca.saved": "deployed",
      "infra/key.saved": "deployed",
      "infra/Pulumi.yaml": "name: sample\nruntime: { name: go, options: { binary: ./program } }\n",
      "infra/program": `#!/bin/sh
        for file in key.saved new.saved linked.saved ../certs/ca.saved alias/ca.saved "$PWD/key.saved"; do echo made-up >"$file"; done
        echo "$(cat ../certs/ca.saved) $(cat ../../${basename(outside.path)}/sdk.txt) $(pwd -P)" >&2; exit 1`,
    });
    chmodSync(project.resolve("infra/program"), 0o755);
    symlinkSync(outside.resolve("linked.saved"), project.resolve("infra/linked.saved"));
    symlinkSync(project.resolve("certs"), project.resolve("infra/alias"));
    project.commit();
    const temporary = createTempDir();
    const flags = ["--cwd", "infra"];
    const { stderr } = await project.runCli("manifests", flags, { TMPDIR: temporary });
    expect(stderr).to.equal(`made-up sdk ${realpathSync(project.resolve("infra"))}\n`);
    for (const file of ["infra/key.saved", "infra/linked.saved", "certs/ca.saved"]) {
      expect(project.read(file), file).to.equal("deployed");
    }
    expect(existsSync(project.resolve("infra/new.saved"))).to.equal(false);
    expect(readdirSync(temporary).filter((name) => name.includes("copy"))).to.deep.equal([]);
  });

  const createScriptProject = (script: string) => {
    const project = new UserProject({
      "Pulumi.yaml": "name: sample\nruntime: { name: go, options: { binary: ./program } }\n",
      program: `#!/bin/sh\n${script}`,
    });
    chmodSync(project.resolve("program"), 0o755);
    return project;
  };
  const listCopies = (directory: string) =>
    readdirSync(directory).filter((name) => name.includes("copy"));

  for (const signal of ["INT", "TERM", "HUP"]) {
    it(`leave no copy behind after SIG${signal}`, async () => {
      const project = createScriptProject(
        `touch "$TMPDIR/started"; kill -${signal} $PPID; sleep 5`,
      );
      const temporary = createTempDir();
      await project.runCli("manifests", [], { TMPDIR: temporary });
      expect(readdirSync(temporary)).to.include("started");
      expect(listCopies(temporary)).to.deep.equal([]);
    });
  }

  it("aren't copied beyond the limit", async () => {
    const project = createScriptProject("exit 0");
    project.write("data", "x".repeat(16 << 20));
    for (let index = 0; index < 64; index++) {
      symlinkSync(project.resolve("data"), project.resolve(`data-${index}`));
    }
    const temporary = createTempDir();
    const { stderr } = await project.runCli("manifests", [], { TMPDIR: temporary });
    expect(stderr).to.contain("exceeded 100,000 files or 1024 MiB");
    expect(listCopies(temporary)).to.deep.equal([]);
  });
});
