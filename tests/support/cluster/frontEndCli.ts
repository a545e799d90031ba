import { join } from "node:path";
import { execInPod } from "../kubernetes/kubectl";
import { projectRoot } from "../projectFiles";
import { createTempDir } from "../util/tempDir";
import type { TestFrontEnd } from "./testFrontEnd";

/** Returns the arguments with which Node.js runs the compiled CLI. */
export function buildCliArgs(...args: readonly string[]): string[] {
  return [join(projectRoot, "bin", "cli", "main.js"), ...args];
}

/** Returns the CLI options and environment that select a test front-end's stack. The stack has no Pulumi state. */
export function selectStatelessStack(frontEnd: TestFrontEnd) {
  const { directory, stack } = frontEnd.writeStack();
  const program = join(projectRoot, "bin", "stack", "index.js");
  const env = {
    ...process.env,
    PULUMI_BACKEND_URL: `file://${createTempDir()}`,
    PULUMI_SKIP_UPDATE_CHECK: "true",
  };
  return { options: ["--cwd", directory, "--stack", stack, "--program", program], env };
}

/** Appends lines to the log of a pod's oned container. */
export function printToLog(
  { namespace }: TestFrontEnd,
  pod: string,
  text: string,
): Promise<string> {
  return execInPod({ namespace, pod, container: "oned" }, "cat >>/proc/1/fd/1", `${text}\n`);
}
