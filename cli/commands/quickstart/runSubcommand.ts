import { commandName } from "../../lib/args/parse";
import type { Host } from "./host/host";

/** Runs a verb of this command beside it. Its last lines are shown if it fails. */
export async function runVerb(host: Host, ...words: readonly string[]): Promise<void> {
  const last: string[] = [];
  const hear = (line: string): void => {
    if (line.trim() !== "") last.push(line);
    if (last.length > 20) last.shift();
  };
  const [, program = ""] = process.argv;
  const args = [...process.execArgv, program, ...words];
  await host.shell.follow(hear, process.execPath, ...args).catch((error: unknown) => {
    const command = `${commandName} ${words.join(" ")}`;
    throw new Error(`${last.join("\n")}\n\n\`${command}\` failed.`, { cause: error });
  });
}
