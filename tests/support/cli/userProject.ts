import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../projectFiles";
import { type CommandResult, runCommand } from "../util/runCommand";
import { TempDir, createTempDir } from "../util/tempDir";

const gitConfig = [
  "user.name=Operator",
  "user.email=operator@example.net",
  "init.defaultBranch=main",
];

/** A user's Pulumi project in a temporary directory, with Git helpers. */
export class UserProject extends TempDir {
  readonly directory = this.path;

  /** Writes the files, keyed by name. `Pulumi.yaml` has a default. */
  constructor(files: Readonly<Record<string, string>>) {
    super(createTempDir());
    const all = { "Pulumi.yaml": "name: sample\nruntime: nodejs\n", ...files };
    for (const [name, content] of Object.entries(all)) this.write(name, content);
    symlinkSync(join(projectRoot, "node_modules"), join(this.directory, "node_modules"));
  }

  read(name: string): string {
    return readFileSync(this.resolve(name), "utf8");
  }

  git(...args: string[]): string {
    return execFileSync("git", [...gitConfig.flatMap((setting) => ["-c", setting]), ...args], {
      cwd: this.directory,
      encoding: "utf8",
    });
  }

  /** Commits all files, and initializes the repository if necessary. */
  commit(message = "change"): void {
    this.git("init", "--quiet");
    this.git("add", "--all");
    this.git("commit", "--quiet", "--allow-empty", "--message", message);
  }

  /** Runs a command of the compiled CLI in the project, such as "diff". */
  runCli(command: string, flags: readonly string[], env = {}): Promise<CommandResult> {
    const file = join(projectRoot, "bin", "cli", "main.js");
    const options = { cwd: this.directory, env: { ...process.env, ...env } };
    return runCommand(process.execPath, [file, command, ...flags], options);
  }

  render(...flags: string[]): Promise<CommandResult> {
    return this.runCli("manifests", ["--verbose", ...flags]);
  }

  /** Reads the rendered manifests, keyed by file name. */
  readManifests(directory = join("rehearsal", "dev")): Record<string, string> {
    const names = readdirSync(this.resolve(directory)).filter((name) => name.endsWith(".yaml"));
    return Object.fromEntries(names.map((name) => [name, this.read(join(directory, name))]));
  }
}

/** Renders the manifests of a program in a throwaway project. */
export async function renderProgram(
  files: Readonly<Record<string, string>>,
  ...flags: string[]
): Promise<CommandResult & { manifests: Record<string, string> }> {
  const project = new UserProject(files);
  const result = await project.render(...flags);
  return { ...result, manifests: result.code === 0 ? project.readManifests() : {} };
}
