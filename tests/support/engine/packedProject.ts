import { mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { packageName } from "../../../components/util";
import { projectRoot } from "../projectFiles";
import { runCommand, runForOutput } from "../util/runCommand";
import { createTempDir, TempDir } from "../util/tempDir";
import { buildEngineEnv, useInstalledEngine } from "./engineProject";

/** A user's TypeScript project outside the clone, which has the packed npm package and a stack named "test". */
export class PackedProject extends TempDir {
  /** Creates the project with this program. The checkout that provides the package must be built. */
  static async create(program: string, checkout = projectRoot): Promise<PackedProject> {
    useInstalledEngine();
    const project = new this(createTempDir());
    const compilerOptions = {
      target: "ES2025",
      module: "nodenext",
      types: ["node"],
      strict: true,
      skipLibCheck: true,
    };
    project.write("Pulumi.yaml", "name: user\nruntime: nodejs\n");
    project.write("package.json", '{ "main": "index.ts" }');
    project.write("tsconfig.json", JSON.stringify({ compilerOptions }));
    project.write("index.ts", program);
    await project.install(checkout);
    await project.succeed(["pulumi", "stack", "init", "test"]);
    return project;
  }

  /** The environment in which the project's commands run. */
  get env(): NodeJS.ProcessEnv {
    return { ...process.env, ...buildEngineEnv(this.path), XDG_CACHE_HOME: this.resolve("cache") };
  }

  /** The command that runs the package's CLI. */
  get cli(): string[] {
    return [process.execPath, this.resolve("node_modules", packageName, "bin", "cli", "main.js")];
  }

  /** Runs a command in the project. `output` has both of its streams. */
  async run([command = "", ...args]: readonly string[], variables: NodeJS.ProcessEnv = {}) {
    const options = { cwd: this.path, env: { ...this.env, ...variables }, seconds: 1200 };
    const { code, stdout, stderr } = await runCommand(command, args, options);
    return { code, output: `${stdout}\n${stderr}` };
  }

  /** Runs a command that must succeed, and returns its output. */
  async succeed(command: readonly string[], variables?: NodeJS.ProcessEnv): Promise<string> {
    const { code, output } = await this.run(command, variables);
    if (code !== 0) throw new Error(`${command.join(" ")} failed:\n${output}`);
    return output;
  }

  /** Commits all files to the branch main, and initializes the repository if necessary. */
  async commit(): Promise<void> {
    const git = ["git", "-c", "user.name=Operator", "-c", "user.email=operator@example.net"];
    await this.succeed([...git, "init", "--initial-branch=main"]);
    await this.succeed([...git, "add", "--all"]);
    await this.succeed([...git, "commit", "--allow-empty", "--message=Change"]);
  }

  /** Installs the package of a built checkout. Its dependencies are links into the clone, which saves downloading them. */
  async install(checkout = projectRoot): Promise<void> {
    const target = this.resolve("node_modules", packageName);
    rmSync(dirname(target), { recursive: true, force: true });
    mkdirSync(target, { recursive: true });
    const archive = this.resolve(await this.pack(checkout));
    await runForOutput("tar", ["-xzf", archive, "-C", target, "--strip-components=1"]);
    this.write(
      `node_modules/.bin/${packageName}`,
      `#!/bin/sh\nexec '${this.cli.join("' '")}' "$@"\n`,
      0o755,
    );
    const { dependencies } = JSON.parse(readFileSync(join(target, "package.json"), "utf8")) as {
      dependencies: object;
    };
    for (const name of [
      ...Object.keys(dependencies),
      "@pulumi/pulumi",
      "@types/node",
      "typescript",
    ]) {
      const link = this.resolve("node_modules", name);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(join(projectRoot, "node_modules", name), link);
    }
  }

  /** Packs a built checkout into the project's directory, and returns the archive's name. */
  protected async pack(checkout: string): Promise<string> {
    const args = ["pack", "--silent", "--ignore-scripts", "--pack-destination", this.path];
    const output = await runForOutput("npm", args, { cwd: checkout });
    return output.trim().split("\n").at(-1) ?? "";
  }
}
