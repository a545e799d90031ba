import { stackNames } from "../evaluate/config/stackConfig";
import { readProject } from "../yaml/projectFile";
import type { Place, Pulumi } from "./cli/runner";
import { statePlaces } from "./state/localBackend";

/** The stack of a command that names none: the stack selected in Pulumi, else "dev", or the project's only stack. */
export async function selectedStack(pulumi: Pulumi, place: Place): Promise<string> {
  for (const one of statePlaces(place)) {
    const name = await askForStack(pulumi, one);
    if (name !== undefined) return name;
  }
  return usualStack(place.folder);
}

async function askForStack(pulumi: Pulumi, place: Place): Promise<string | undefined> {
  try {
    const { code, stdout } = await pulumi.ask(["stack", "--show-name"], place);
    // If the npm package `pulumi` downloads Pulumi, the output of the download comes first.
    return code === 0 ? stdout.trim().split("\n").at(-1) : undefined;
  } catch {
    // Without Pulumi nothing is selected.
    return undefined;
  }
}

/** The stack of a project in which none has been selected yet. */
export function usualStack(folder: string): string {
  const names = stackNames(readProject(folder));
  const [only = "dev"] = names;
  return names.length === 1 ? only : "dev";
}
