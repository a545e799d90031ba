import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { importsEnvironment } from "../../evaluate/config/stackConfig";
import { placeOf } from "../../evaluate/runtime/languages";
import { absoluteKubeconfig } from "../../kubernetes/auth/kubeconfig";
import { readProject } from "../../yaml/projectFile";
import { failureOf, type Place, type Pulumi } from "./runner";

/** Text that Pulumi shows instead of a secret that it can't decrypt. */
export const hiddenValue = "[secret]";

/** The variables that a stack's ESC environments set for its updates, such as KUBECONFIG. */
export async function environmentVariables(
  pulumi: Pulumi,
  stack: string,
  place: Place,
): Promise<NodeJS.ProcessEnv> {
  const project = readProject(place.folder);
  if (!importsEnvironment(project, stack)) return {};
  const within = { folder: place.folder, env: { ...place.env, TMPDIR: filesFolder() } };
  const ask = (...options: string[]) =>
    pulumi.ask(["config", "--open", "--stack", stack, ...options], within);
  const open = await ask("--show-secrets");
  // Secrets need the passphrase, if the stack has one. Without it, the other values will do.
  const result = open.code === 0 ? open : await ask();
  if (result.code !== 0) throw failureOf(result);
  return absoluteKubeconfig(variablesIn(result.stdout), placeOf(project).folder);
}

let files: string | undefined;

/**
 * Folder for the files that Pulumi writes for an environment, such as a kubeconfig. Pulumi doesn't delete them, so this
 * process does at its end.
 */
function filesFolder(): string {
  if (files !== undefined) return files;
  const folder = mkdtempSync(join(tmpdir(), "opennebula-environment-"));
  process.once("exit", () => {
    rmSync(folder, { recursive: true, force: true });
  });
  return (files = folder);
}

/** Reads them from the table that `pulumi config` prints; its JSON hasn't got them. */
export function variablesIn(output: string): NodeJS.ProcessEnv {
  const lines = output.split(/\r?\n/);
  const header = lines.findIndex((line) => /^ENVIRONMENT VARIABLE +VALUE$/.test(line));
  if (header < 0) return {};
  const column = lines[header]?.indexOf("VALUE") ?? 0;
  const found: Record<string, string> = {};
  let name = "";
  for (const line of lines.slice(header + 1)) {
    if (line === "") break;
    const [key, value] = [line.slice(0, column).trimEnd(), line.slice(column)];
    // A value of several lines has the name beside the first one only.
    found[key || name] = key === "" ? `${found[name] ?? ""}\n${value}` : value;
    name = key || name;
  }
  return found;
}
