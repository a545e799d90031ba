import { cpSync, readdirSync } from "node:fs";
import { join, relative } from "node:path";
import { projectRoot } from "../projectFiles";
import { createTempDir } from "../util/tempDir";

/** Subdirectories of docker/ that the image merges into one directory. */
const sourceDirs = ["library", "caretaker"];

/** Maps each script's path in the image's library directory to its source file. */
export function listImageScripts(): ReadonlyMap<string, string> {
  const files = sourceDirs.flatMap((sourceDir) => {
    const directory = join(projectRoot, "docker", sourceDir);
    return readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .map((file): [string, string] => [relative(directory, file), file]);
  });
  return new Map(files);
}

/** Copies the scripts from a docker/ directory into the layout that they have in the image. */
export function copyImageScripts(to: string, from = join(projectRoot, "docker")): void {
  for (const sourceDir of sourceDirs.filter((name) => readdirSync(from).includes(name))) {
    cpSync(join(from, sourceDir), to, { recursive: true });
  }
}

let installedDir: string | undefined;

/** Returns a shared directory with the scripts in the image's layout. Tests must not modify it. */
export function getInstalledScriptsDir(): string {
  if (installedDir === undefined) {
    installedDir = createTempDir();
    copyImageScripts(installedDir);
  }
  return installedDir;
}
