import { listStackNames } from "../evaluate/config/stackConfig";
import { readProject } from "../yaml/projectFile";
import type { ExecOptions, PulumiCli } from "./cli/runner";
import { listBackendCandidates } from "./state/localBackend";

/**
 * Returns the stack to use without --stack: the one selected in Pulumi, otherwise the project's only stack, otherwise
 * "dev".
 */
export async function getSelectedStack(
  pulumi: PulumiCli,
  execOptions: ExecOptions,
): Promise<string> {
  for (const candidate of listBackendCandidates(execOptions)) {
    const name = await querySelectedStack(pulumi, candidate);
    if (name !== undefined) return name;
  }
  return getDefaultStack(execOptions.cwd);
}

async function querySelectedStack(
  pulumi: PulumiCli,
  execOptions: ExecOptions,
): Promise<string | undefined> {
  try {
    const { code, stdout } = await pulumi.query(["stack", "--show-name"], execOptions);
    // If the npm package `pulumi` downloads Pulumi, the output of the download comes first.
    return code === 0 ? stdout.trim().split("\n").at(-1) : undefined;
  } catch {
    // If Pulumi isn't installed, no stack is selected.
    return undefined;
  }
}

/** Returns the project's only stack, or "dev" if it has none or several. */
export function getDefaultStack(cwd: string): string {
  const names = listStackNames(readProject(cwd));
  const [only = "dev"] = names;
  return names.length === 1 ? only : "dev";
}
