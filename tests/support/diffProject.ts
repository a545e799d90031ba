import { existsSync } from "node:fs";
import { load } from "js-yaml";
import type { CommandResult } from "./command";
import { projectFolder } from "./projectFiles";
import { RehearsalProject } from "./rehearsalProject";

const program = `
const { OpenNebula } = require("${projectFolder}");
const pulumi = require("@pulumi/pulumi");
exports.endpoints = new OpenNebula("one", new pulumi.Config().requireObject("args")).endpoints;
`;

/** A project that creates a front-end from the `args` in its stack configuration file. */
export class DiffProject extends RehearsalProject {
  constructor() {
    super({
      "Pulumi.yaml": "name: cloud\nruntime: nodejs\n",
      "package.json": "{}\n",
      ".gitignore": "node_modules\n",
      "index.js": program,
    });
  }

  /** Lists the Git worktrees. More than one means that a command failed to clean up. */
  worktrees(): string[] {
    return this.git("worktree", "list").trim().split("\n");
  }

  /** Writes the component's arguments to the stack configuration file, preserving the keys that Pulumi stores there. */
  stack(args: object, name = "dev"): void {
    const file = `Pulumi.${name}.yaml`;
    const existing = existsSync(this.at(file)) ? (load(this.read(file)) as object) : {};
    this.write(file, JSON.stringify({ ...existing, config: { "cloud:args": args } }));
  }

  /** Runs `opennebula-diff` in a child process. */
  diffWith(env: Record<string, string>, ...flags: string[]): Promise<CommandResult> {
    return this.cli("opennebulaDiff", flags, env);
  }
}
