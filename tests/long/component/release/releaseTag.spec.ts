import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import {
  findInstallCommand,
  createReleasedRepository,
  releaseTag,
} from "../../../support/engine/releaseRepository";
import { projectRoot } from "../../../support/projectFiles";
import { fetchPluginSchema } from "../../../support/pulumi/pluginSchema";
import { FakePullRequestApi } from "../../../support/servers/fakePullRequestApi";
import { runForOutput } from "../../../support/util/runCommand";
import { TempDir, createTempDir } from "../../../support/util/tempDir";

interface Action {
  readonly inputs: Readonly<Record<string, { readonly default: string }>>;
  readonly runs: {
    readonly steps: readonly { readonly run: string; readonly env: Record<string, string> }[];
  };
}

interface PluginProject {
  readonly runtime: { readonly name: string; readonly options: { readonly production: boolean } };
}

const seconds = 240;
const gitSource = "github:opennebula-kubernetes/opennebula-kubernetes#";
// Reuse npm's cache without revalidating it.
const env = {
  ...process.env,
  npm_config_prefer_offline: "true",
  npm_config_audit: "false",
};

describe("the tag of a release", function () {
  this.timeout(600_000);
  const program = new TempDir(createTempDir());
  const clone = new TempDir(createTempDir());

  /** Installs the package from the given repository, with the command from the installation page. */
  async function installForProgram(repository: string): Promise<void> {
    cpSync(join(projectRoot, "examples", "minimal"), program.path, { recursive: true });
    program.write("package.json", '{ "private": true }');
    program.write("Pulumi.dev.yaml", "config: {}\n");
    program.write(".gitignore", "node_modules\nrehearsal\n");
    const command = findInstallCommand("npm install --allow-git");
    expect(command).to.contain(gitSource);
    const local = command.replace(gitSource, `git+file://${repository}#`);
    await runForOutput("bash", ["-c", local], { cwd: program.path, env, seconds });
  }

  /** Installs the plugin as `pulumi package add` does, with the flags of its Node.js language host. */
  async function installAsPlugin(repository: string): Promise<void> {
    const from = ["--quiet", "--depth=1", "--branch", releaseTag, `file://${repository}`];
    await runForOutput("git", ["clone", "-c", "advice.detachedHead=false", ...from, clone.path]);
    const { runtime } = load(
      readFileSync(clone.resolve("PulumiPlugin.yaml"), "utf8"),
    ) as PluginProject;
    expect(runtime).to.deep.equal({ name: "nodejs", options: { production: true } });
    const flags = ["install", "--loglevel=error", "--production"];
    await runForOutput("npm", flags, { cwd: clone.path, env, seconds });
  }

  before(async () => {
    const repository = await createReleasedRepository();
    await Promise.all([installForProgram(repository), installAsPlugin(repository)]);
  });

  it("provides the component, its types and the CLI to a TypeScript program", async () => {
    await runForOutput("npx", ["--no-install", "tsc", "--noEmit"], { cwd: program.path });
    const output = await runForOutput(
      "npx",
      ["--no-install", "opennebula-kubernetes", "manifests", "--verbose"],
      {
        cwd: program.path,
      },
    );
    expect(output).to.contain("StatefulSet one");
  });

  it("works as a plugin with this version's schema, without dev dependencies", async () => {
    const runner = clone.resolve("node_modules", "@pulumi", "pulumi", "cmd", "run-plugin");
    const args = [runner, clone.path, "127.0.0.1:1"];
    const schema = await fetchPluginSchema(process.execPath, args, createTempDir());
    expect(schema).to.equal(readFileSync(clone.resolve("schema.json"), "utf8"));
    const installed = await runForOutput("ls", [clone.resolve("node_modules")]);
    expect(installed.split("\n")).to.include("croner").and.not.to.include("mocha");
  });

  describe("pull request action", () => {
    const api = new FakePullRequestApi();

    before(async () => {
      await api.start(clone.write("event.json", '{ "pull_request": { "number": 7 } }'));
    });

    after(() => {
      api.stop();
    });

    /** Creates a repository with two commits: the project, and a change to one file. */
    function commitChange(cwd: string, file: string, text: string): void {
      const git = (...args: string[]): unknown => execFileSync("git", args, { cwd });
      git("init", "--quiet");
      git("config", "user.email", "operator@example.net");
      git("config", "user.name", "Operator");
      git("add", "--all");
      git("commit", "--quiet", "--message", "Begin");
      writeFileSync(join(cwd, file), text);
      git("commit", "--quiet", "--all", "--message", "Change");
    }

    /** Runs the action's steps as a GitHub job does, and returns the posted comment. */
    async function runAction(cwd: string): Promise<string> {
      const resolveCommit = (ref: string): string =>
        execFileSync("git", ["rev-parse", ref], { cwd, encoding: "utf8" }).trim();
      const { inputs, runs } = load(
        readFileSync(clone.resolve("preview", "action.yml"), "utf8"),
      ) as Action;
      const contexts: Record<string, string> = {
        "github.event.pull_request.base.sha": resolveCommit("HEAD~1"),
        "github.event.pull_request.head.sha": resolveCommit("HEAD"),
        "github.event.pull_request.number": "1",
        "github.token": "token",
      };
      // In a pull request, the first operand of each `||` has a value.
      const expand = (text: string): string =>
        text.replace(/\$\{\{ (?:inputs\.)?(\S+)(?: \|\| \S+)* \}\}/g, (_, name: string) =>
          expand(contexts[name] ?? inputs[name]?.default ?? ""),
        );
      for (const step of runs.steps) {
        const variables = Object.entries(step.env).map(
          ([name, text]) => [name, expand(text)] as const,
        );
        const actionPath = { GITHUB_ACTION_PATH: clone.resolve("preview") };
        await runForOutput("bash", ["--noprofile", "--norc", "-eo", "pipefail", "-c", step.run], {
          cwd,
          env: { ...env, ...api.github, ...actionPath, ...Object.fromEntries(variables) },
        });
      }
      return api.comments.at(-1)?.body ?? "";
    }

    it("uses the package that the program has installed", async () => {
      const text = readFileSync(program.resolve("index.ts"), "utf8");
      const withHostname = text.replace("image:", 'hostname: "one.example.net",\n  image:');
      commitChange(program.path, "index.ts", withHostname);
      expect(await runAction(program.path)).to.contain("hostname: added one.example.net");
    });

    it("provides the package to a program without it", async () => {
      const other = new TempDir(createTempDir());
      other.write("Pulumi.yaml", "name: other\nruntime: nodejs\n");
      other.write("Pulumi.dev.yaml", "config: {}\n");
      other.write("package.json", "{}\n");
      other.write("index.js", "");
      other.write(".gitignore", "node_modules\n");
      other.write("node_modules/.keep");
      symlinkSync(
        program.resolve("node_modules", "@pulumi"),
        other.resolve("node_modules", "@pulumi"),
      );
      commitChange(other.path, "index.js", "exports.one = 1;\n");
      expect(await runAction(other.path)).to.contain("no changes");
    });
  });
});
