import { stackNames } from "../evaluate/config/stackConfig";
import { readProject } from "../yaml/projectFile";
import type { Place, Pulumi } from "./cli/runner";
import { statePlaces } from "./state/localBackend";

/**
 * Returns the stack to use without --stack: the one selected in Pulumi, otherwise the project's only stack, otherwise
 * "dev".
 */
export async function selectedStack(pulumi: Pulumi, execOptions: Place): Promise<string> {
  for (const candidate of statePlaces(execOptions)) {
    const name = await querySelectedStack(pulumi, candidate);
    if (name !== undefined) return name;
  }
  return usualStack(execOptions.folder);
}

async function querySelectedStack(pulumi: Pulumi, execOptions: Place): Promise<string | undefined> {
  try {
    const { code, stdout } = await pulumi.ask(["stack", "--show-name"], execOptions);
    // If the npm package `pulumi` downloads Pulumi, the output of the download comes first.
    return code === 0 ? stdout.trim().split("\n").at(-1) : undefined;
  } catch {
    // If Pulumi isn't installed, no stack is selected.
    return undefined;
  }
}

/** Returns the project's only stack, or "dev" if it has none or several. */
export function usualStack(cwd: string): string {
  const names = stackNames(readProject(cwd));
  const [only = "dev"] = names;
  return names.length === 1 ? only : "dev";
}
