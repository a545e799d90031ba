import { commandName } from "../../lib/args/parse";
import type { Host } from "./host/host";

/**
 * Runs another command of this CLI as a subprocess. If it fails, the error includes the last 20 lines of its output.
 */
export async function runSubcommand(host: Host, ...commandArgs: readonly string[]): Promise<void> {
  const tail: string[] = [];
  const onLine = (line: string): void => {
    if (line.trim() !== "") tail.push(line);
    if (tail.length > 20) tail.shift();
  };
  const [, program = ""] = process.argv;
  const args = [...process.execArgv, program, ...commandArgs];
  await host.shell.follow(onLine, process.execPath, ...args).catch((error: unknown) => {
    const command = `${commandName} ${commandArgs.join(" ")}`;
    throw new Error(`${tail.join("\n")}\n\n\`${command}\` failed.`, { cause: error });
  });
}
