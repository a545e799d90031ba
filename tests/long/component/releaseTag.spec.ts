import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import { outputOf } from "../../support/command";
import { FakePullRequestApi } from "../../support/fakePullRequestApi";
import { pluginSchema } from "../../support/pluginSchema";
import { projectFolder } from "../../support/projectFiles";
import { installation, releasedRepository, tag } from "../../support/releaseTag";
import { Scratch, temporaryFolder } from "../../support/scratch";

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
const address = "github:opennebula-kubernetes/opennebula-kubernetes#";
// What npm has fetched before, it doesn't ask the registry about again.
const env = {
  ...process.env,
  npm_config_prefer_offline: "true",
  npm_config_audit: "false",
};

describe("the tag of a release", function () {
  this.timeout(600_000);
  const program = new Scratch(temporaryFolder());
  const clone = new Scratch(temporaryFolder());

  /** Installs the package as the page of installation says, from this repository. */
  async function installForProgram(repository: string): Promise<void> {
    cpSync(join(projectFolder, "examples", "minimal"), program.path, { recursive: true });
    program.write("package.json", '{ "private": true }');
    program.write("Pulumi.dev.yaml", "config: {}\n");
    program.write(".gitignore", "node_modules\nrehearsal\n");
    const command = installation("npm install --allow-git");
    expect(command).to.contain(address);
    const local = command.replace(address, `git+file://${repository}#`);
    await outputOf("bash", ["-c", local], { cwd: program.path, env, seconds });
  }

  /** Does what `pulumi package add` does: its host for Node has these flags. */
  async function installAsPlugin(repository: string): Promise<void> {
    const from = ["--quiet", "--depth=1", "--branch", tag, `file://${repository}`];
    await outputOf("git", ["clone", "-c", "advice.detachedHead=false", ...from, clone.path]);
    const { runtime } = load(readFileSync(clone.at("PulumiPlugin.yaml"), "utf8")) as PluginProject;
    expect(runtime).to.deep.equal({ name: "nodejs", options: { production: true } });
    const flags = ["install", "--loglevel=error", "--production"];
    await outputOf("npm", flags, { cwd: clone.path, env, seconds });
  }

  before(async () => {
    const repository = await releasedRepository();
    await Promise.all([installForProgram(repository), installAsPlugin(repository)]);
  });

  it("gives a program in TypeScript the component with its types, and the commands", async () => {
    await outputOf("npx", ["--no-install", "tsc", "--noEmit"], { cwd: program.path });
    const shown = await outputOf("npx", ["--no-install", "opennebula-rehearse"], {
      cwd: program.path,
    });
    expect(shown).to.contain("StatefulSet one");
  });

  it("is a plugin with the schema of this version, and without what only tests need", async () => {
    const runner = clone.at("node_modules", "@pulumi", "pulumi", "cmd", "run-plugin");
    const args = [runner, clone.path, "127.0.0.1:1"];
    const schema = await pluginSchema(process.execPath, args, temporaryFolder());
    expect(schema).to.equal(readFileSync(clone.at("schema.json"), "utf8"));
    const installed = await outputOf("ls", [clone.at("node_modules")]);
    expect(installed.split("\n")).to.include("croner").and.not.to.include("mocha");
  });

  describe("has an action for pull requests, which", () => {
    const forum = new FakePullRequestApi();

    before(async () => {
      await forum.start(clone.write("event.json", '{ "pull_request": { "number": 7 } }'));
    });

    after(() => {
      forum.stop();
    });

    /** Commits a project, then the change of a file in it. */
    function change(cwd: string, file: string, text: string): void {
      const git = (...args: string[]): unknown => execFileSync("git", args, { cwd });
      git("init", "--quiet");
      git("config", "user.email", "operator@example.net");
      git("config", "user.name", "Operator");
      git("add", "--all");
      git("commit", "--quiet", "--message", "Begin");
      writeFileSync(join(cwd, file), text);
      git("commit", "--quiet", "--all", "--message", "Change");
    }

    /** Runs the action's steps as a job does; answers with the comment. */
    async function comment(folder: string): Promise<string> {
      const commit = (ref: string): string =>
        execFileSync("git", ["rev-parse", ref], { cwd: folder, encoding: "utf8" }).trim();
      const { inputs, runs } = load(
        readFileSync(clone.at("preview", "action.yml"), "utf8"),
      ) as Action;
      const contexts: Record<string, string> = {
        "github.event.pull_request.base.sha": commit("HEAD~1"),
        "github.event.pull_request.head.sha": commit("HEAD"),
        "github.token": "token",
      };
      const valueOf = (text: string): string =>
        text.replace(/\$\{\{ (?:inputs\.)?(\S+) \}\}/g, (_, name: string) =>
          valueOf(contexts[name] ?? inputs[name]?.default ?? ""),
        );
      for (const step of runs.steps) {
        const given = Object.entries(step.env).map(
          ([name, text]) => [name, valueOf(text)] as const,
        );
        const place = { GITHUB_ACTION_PATH: clone.at("preview") };
        await outputOf("bash", ["--noprofile", "--norc", "-eo", "pipefail", "-c", step.run], {
          cwd: folder,
          env: { ...env, ...forum.github, ...place, ...Object.fromEntries(given) },
        });
      }
      return forum.comments.at(-1)?.body ?? "";
    }

    it("uses the program's own package", async () => {
      const text = readFileSync(program.at("index.ts"), "utf8");
      const named = text.replace("image:", 'hostname: "one.example.net",\n  image:');
      change(program.path, "index.ts", named);
      expect(await comment(program.path)).to.contain("hostname: added one.example.net");
    });

    it("brings the package to a program without it", async () => {
      const other = new Scratch(temporaryFolder());
      other.write("Pulumi.yaml", "name: other\nruntime: nodejs\n");
      other.write("Pulumi.dev.yaml", "config: {}\n");
      other.write("package.json", "{}\n");
      other.write("index.js", "");
      other.write(".gitignore", "node_modules\n");
      other.write("node_modules/.keep");
      symlinkSync(program.at("node_modules", "@pulumi"), other.at("node_modules", "@pulumi"));
      change(other.path, "index.js", "exports.one = 1;\n");
      expect(await comment(other.path)).to.contain("nothing changes");
    });
  });
});
