import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { eventually } from "../util/eventually";

/** Third-party server processes that run on the loopback interface for the duration of a test. */
export class ServerProcesses {
  private readonly started: ChildProcess[] = [];

  /** Starts a server and polls `isReady` with its stdout so far. An error from `isReady` counts as not ready. */
  async start(
    command: string,
    args: readonly string[],
    isReady: (output: string) => boolean | Promise<boolean>,
    env = process.env,
  ): Promise<void> {
    const program = spawn(command, args, { env, stdio: ["ignore", "pipe", "ignore"] });
    this.started.push(program);
    let output = "";
    program.stdout.on("data", (text: Buffer) => (output += text.toString()));
    const check = async (): Promise<boolean> => isReady(output);
    await eventually(`${command} is ready`, () => check().catch(() => false), 150, 50);
  }

  async stop(): Promise<void> {
    for (const program of this.started) {
      if (program.exitCode === null && program.kill("SIGKILL")) await once(program, "exit");
    }
  }
}
