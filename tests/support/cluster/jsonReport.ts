import { join } from "node:path";
import { projectRoot } from "../projectFiles";
import { runCommand } from "../util/runCommand";
import type { TestFrontEnd } from "./testFrontEnd";

/** Runs `doctor` or `status` against a front-end, and returns the parsed JSON output. */
export async function runJsonReport<T>(
  frontEnd: TestFrontEnd,
  command: "doctor" | "status",
): Promise<T> {
  const { directory, stack } = frontEnd.writeStack();
  const program = join(projectRoot, "bin", "stack", "index.js");
  const cli = join(projectRoot, "bin", "cli", "main.js");
  const flags = ["--cwd", directory, "--stack", stack, "--program", program, "--json"];
  const { stdout, stderr } = await runCommand(process.execPath, [cli, command, ...flags]);
  if (stdout === "") throw new Error(`${command} printed nothing: ${stderr}`);
  return JSON.parse(stdout) as T;
}
