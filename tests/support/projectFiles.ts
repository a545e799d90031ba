import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

/** The root directory of this repository. */
export const projectRoot = join(__dirname, "..", "..");

/** Reads a file from tests/fixtures. */
export function readFixture(path: string): string {
  return readFileSync(join(projectRoot, "tests", "fixtures", path), "utf8");
}

const ignoredDirs = new Set(["node_modules", ".git", "bin", "rehearsal", ".pulumi"]);

const siteDependencies = join(projectRoot, "docs", "site", "node_modules");

function listFiles(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) {
      const isIgnored = ignoredDirs.has(entry.name) && directory === projectRoot;
      return isIgnored || path === siteDependencies ? [] : listFiles(path);
    }
    return entry.isFile() ? [path] : [];
  });
}

function readFirstLine(file: string): string {
  return readFileSync(file, "latin1").split("\n", 1)[0] ?? "";
}

/** Lists the project's files that match a predicate, relative to the project root. */
function findProjectFiles(predicate: (path: string) => boolean): string[] {
  return listFiles(projectRoot)
    .filter(predicate)
    .map((path) => relative(projectRoot, path))
    .sort();
}

/** Lists the shell scripts and sourced files. Scripts in the image have no extension, so the first line counts too. */
export function listShellScripts(): string[] {
  return findProjectFiles(
    (path) =>
      path.endsWith(".sh") || /^#!.*\b(ba|da)?sh\b|^# shellcheck /.test(readFirstLine(path)),
  );
}

export function listDockerfiles(): string[] {
  return findProjectFiles((path) => /(^|\/)Dockerfile(\.\w+)?$/.test(path));
}

export function listWorkflows(): string[] {
  return findProjectFiles((path) => /\/\.github\/workflows\/[^/]+\.ya?ml$/.test(path));
}
