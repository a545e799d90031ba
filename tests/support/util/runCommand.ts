import { execFile } from "node:child_process";

/** The result of a command. `code` is undefined if the command failed to start or was killed. */
export interface CommandResult {
  code: number | undefined;
  stdout: string;
  stderr: string;
}

export interface CommandOptions {
  input?: string;
  cwd?: string;
  env?: NodeJS.ProcessEnv;
  /** Timeout after which the command is killed. Default: 150. */
  seconds?: number;
}

/** Runs a command to completion. A failure is returned, not thrown. */
export function runCommand(
  command: string,
  args: readonly string[],
  { input = "", seconds = 150, ...execOptions }: CommandOptions = {},
): Promise<CommandResult> {
  const limits = { timeout: seconds * 1000, killSignal: "SIGKILL", maxBuffer: Infinity } as const;
  return new Promise((resolve) => {
    const child = execFile(
      command,
      args,
      { ...execOptions, ...limits },
      (error, stdout, stderr) => {
        const { code = 0, signal, message = "" } = error ?? {};
        if (typeof code === "number") {
          resolve({ code, stdout, stderr });
          return;
        }
        const reason = signal ? `\nkilled by ${signal} (timeout: ${seconds} s)` : message;
        resolve({ code: undefined, stdout, stderr: stderr + reason });
      },
    );
    // Ignore EPIPE from a command that doesn't read its input. The exit code reports real failures.
    child.stdin?.on("error", () => undefined).end(input);
  });
}

/** Runs a command and returns its stdout. Throws if the command fails. */
export async function runForOutput(
  command: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<string> {
  const result = await runCommand(command, args, options);
  if (result.code !== 0) {
    const tail = `${result.stdout}\n${result.stderr}`.trim().split("\n").slice(-50).join("\n");
    throw new Error(`${[command, ...args].join(" ")}: exit code ${result.code ?? "none"}\n${tail}`);
  }
  return result.stdout;
}
