import { existsSync } from "node:fs";
import { load } from "js-yaml";
import { projectRoot } from "../projectFiles";
import type { CommandResult } from "../util/runCommand";
import { UserProject } from "./userProject";

const program = `
const { OpenNebula } = require("${projectRoot}");
const pulumi = require("@pulumi/pulumi");
exports.endpoints = new OpenNebula("one", new pulumi.Config().requireObject("args")).endpoints;
`;

/** A project that creates a front-end from the `args` in its stack configuration file. */
export class DiffProject extends UserProject {
  constructor() {
    super({
      "Pulumi.yaml": "name: cloud\nruntime: nodejs\n",
      "package.json": "{}\n",
      ".gitignore": "node_modules\n",
      "index.js": program,
    });
  }

  /** Lists the Git worktrees. More than one means that a command failed to clean up. */
  listWorktrees(): string[] {
    return this.git("worktree", "list").trim().split("\n");
  }

  /** Writes the component's arguments to the stack configuration file, preserving the keys that Pulumi stores there. */
  writeStackConfig(args: object, name = "dev"): void {
    const file = `Pulumi.${name}.yaml`;
    const existing = existsSync(this.resolve(file)) ? (load(this.read(file)) as object) : {};
    this.write(file, JSON.stringify({ ...existing, config: { "cloud:args": args } }));
  }

  /** Runs `diff` in a child process. */
  runDiff(env: Record<string, string>, ...flags: string[]): Promise<CommandResult> {
    return this.runCli("diff", flags, env);
  }
}
