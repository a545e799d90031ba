import { join } from "node:path";
import {
  type CommandResult,
  type CommandHandler,
  toErrorResult,
  type CommandContext,
} from "../../cli/lib/pulumi/commandContext";
import type { DesiredState } from "../../cli/lib/pulumi/desiredState";
import { dispatch } from "../../cli/run";
import { PulumiStub } from "./pulumiStub";
import { Scratch, temporaryFolder } from "./scratch";

/** What a command ended with. */
export interface Outcome {
  /** Undefined where it failed by itself. */
  readonly code?: number;
  /** What it said, or why it failed. */
  readonly said: string;
  /** What it printed. */
  readonly text?: string;
}

/** A project in a folder of its own, whose program is in "program", with a stand-in for Pulumi. */
export class Operation {
  readonly home = temporaryFolder();
  readonly folder = join(this.home, "project");
  private readonly files = new Scratch(this.folder);
  readonly pulumi = new PulumiStub();
  /** What commands that look at a stack have said on the side. */
  readonly said: string[] = [];
  readonly env: NodeJS.ProcessEnv = {
    HOME: this.home,
    KUBECONFIG: join(this.folder, "kubeconfig"),
  };

  constructor() {
    this.write("Pulumi.yaml", "name: sample\nruntime: nodejs\nmain: program/index.ts\n");
  }

  write(file: string, text: string): string {
    return this.files.write(file, text);
  }

  /** Writes a kubeconfig with this context as its current one. */
  writeKubeconfig(server: string, context = "sample", file = "kubeconfig"): string {
    return this.write(file, kubeconfigOf(server, context));
  }

  /** Runs a verb that leaves the work to Pulumi, such as `up`. */
  async run(line: string, env: NodeJS.ProcessEnv = {}): Promise<Outcome> {
    const said: string[] = [];
    try {
      const { code, text } = await dispatch(line.split(" "), this.tools(env, said));
      return { code, text, said: said.join("\n") };
    } catch (error) {
      return { said: String(error) };
    }
  }

  /** Runs a command that looks at a stack, whose program declares this, or fails. */
  look(
    command: CommandHandler,
    stack: DesiredState | Error,
    line = "",
    env: NodeJS.ProcessEnv = {},
  ): Promise<CommandResult> {
    const tools = this.tools(env, this.said, stack);
    return command(line === "" ? [] : line.split(" "), tools).catch(toErrorResult);
  }

  private tools(
    env: NodeJS.ProcessEnv,
    said: string[],
    stack?: DesiredState | Error,
  ): CommandContext {
    return {
      execOptions: { cwd: this.folder, env: { ...this.env, ...env } },
      pulumi: this.pulumi,
      evaluate: () =>
        stack === undefined || stack instanceof Error
          ? Promise.reject(stack ?? new Error("this verb needs no rehearsal"))
          : Promise.resolve(stack),
      log: (text) => void said.push(text),
    };
  }
}

/** The text of a kubeconfig. */
export function kubeconfigOf(server: string, context = "sample"): string {
  // The client speaks to a server without TLS only if it may trust any server.
  const trust = server.startsWith("http:") ? { "insecure-skip-tls-verify": true } : {};
  return JSON.stringify({
    "current-context": context,
    contexts: [{ name: context, context: { cluster: context, user: "me" } }],
    clusters: [{ name: context, cluster: { server, ...trust } }],
    users: [{ name: "me", user: {} }],
  });
}
