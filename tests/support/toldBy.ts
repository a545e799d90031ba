import { join } from "node:path";
import { runCommand } from "./command";
import type { FrontEnd } from "./frontEnd";
import { projectFolder } from "./projectFiles";

/** Runs `doctor` or `status` against a front-end, and returns the parsed JSON output. */
export async function toldBy<T>(frontEnd: FrontEnd, command: "doctor" | "status"): Promise<T> {
  const { folder, stack } = frontEnd.stack();
  const program = join(projectFolder, "bin", "stack", "index.js");
  const cli = join(projectFolder, "bin", "cli", "main.js");
  const flags = ["--cwd", folder, "--stack", stack, "--program", program, "--json"];
  const { stdout, stderr } = await runCommand(process.execPath, [cli, command, ...flags]);
  if (stdout === "") throw new Error(`${command} printed nothing: ${stderr}`);
  return JSON.parse(stdout) as T;
}
