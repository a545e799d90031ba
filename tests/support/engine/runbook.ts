import { readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { kubectl } from "../kubernetes/kubectl";
import { projectRoot } from "../projectFiles";
import { type CommandResult, runCommand } from "../util/runCommand";
import { createTempDir, TempDir } from "../util/tempDir";
import { buildEngineEnv } from "./engineProject";

/** Answers every prompt with yes, and deploys the second site with plain Pulumi. */
const npx = `#!/bin/bash
shift
case $* in
"up --stack second-site" | "destroy --stack second-site") exec pulumi "$@" --yes ;;
up* | destroy* | failover* | *" --all "*) set -- "$@" --yes ;;
esac
exec "${process.execPath}" "${join(projectRoot, "bin/cli/main.js")}" "$@"
`;

/** An operator's shell in the project directory, with the manual's kubeconfig contexts. Both name the test cluster. */
export class Runbook {
  private constructor(
    private readonly directory: string,
    private readonly env: NodeJS.ProcessEnv,
  ) {}

  static async create(directory: string): Promise<Runbook> {
    const tools = new TempDir(createTempDir());
    tools.write("npx", npx, 0o755);
    const view = await kubectl(["config", "view", "--raw", "--minify", "--flatten", "-o", "json"]);
    const config = JSON.parse(view) as { contexts: object[] };
    const sites = ["first-site", "second-site"].map((name) => ({ ...config.contexts[0], name }));
    const contexts = [...config.contexts, ...sites];
    return new Runbook(directory, {
      ...process.env,
      ...buildEngineEnv(directory),
      KUBECONFIG: tools.write("kubeconfig", JSON.stringify({ ...config, contexts }), 0o600),
      PATH: `${tools.path}${delimiter}${process.env["PATH"] ?? ""}`,
    });
  }

  /** Runs commands until one fails. */
  try(commands: string): Promise<CommandResult> {
    const options = { cwd: this.directory, env: this.env, seconds: 3000 };
    return runCommand("bash", ["-e", "-o", "pipefail", "-c", commands], options);
  }

  /** Runs commands and returns their stdout and stderr. Throws if a command fails. */
  async run(commands: string): Promise<string> {
    const { code, stdout, stderr } = await this.try(commands);
    if (code !== 0) throw new Error(`${commands} exited with ${code}:\n${stdout}\n${stderr}`);
    return stdout + stderr;
  }

  /** Reads a file that a command has written. */
  readFile(path: string): Buffer {
    return readFileSync(join(this.directory, path));
  }
}
