import { join } from "node:path";
import { runForOutput } from "../util/runCommand";

/** Returns the path of the test bed's command, or undefined if there is no test bed. */
export function getTestbedCommand(): string | undefined {
  const directory = process.env["TESTBED"] ?? "";
  return directory === "" ? undefined : join(directory, "testbed");
}

/**
 * Runs a `host` or `node` command of the test bed. Additions and removals run one at a time across all processes,
 * because each rewrites the hosts files of all the other hosts and nodes.
 */
export function runTestbed(
  kind: "host" | "node",
  action: string,
  ...args: string[]
): Promise<string> {
  const testbed = getTestbedCommand() ?? "";
  const lock = ["add", "rm"].includes(action) ? ["flock", "--close", testbed] : [];
  return runForOutput("env", [...lock, testbed, kind, action, ...args], { seconds: 300 });
}
