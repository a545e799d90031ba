import { accessSync, constants, statSync } from "node:fs";
import { delimiter, join, sep } from "node:path";

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

// npm prepends node_modules/.bin to PATH. A wrapper there isn't the tool that the user installed.
function isInstalledByUser(directory: string): boolean {
  return directory !== "" && !directory.split(sep).includes("node_modules");
}

/** Lists all executables with this name in PATH order, ignoring node_modules. */
export function listExecutablesOnPath(name: string, env: NodeJS.ProcessEnv): string[] {
  return (env["PATH"] ?? "")
    .split(delimiter)
    .filter(isInstalledByUser)
    .map((directory) => join(directory, name))
    .filter(isExecutable);
}

/** Returns the first executable with this name on PATH, ignoring node_modules. */
export function findExecutableOnPath(name: string, env: NodeJS.ProcessEnv): string | undefined {
  return listExecutablesOnPath(name, env)[0];
}
