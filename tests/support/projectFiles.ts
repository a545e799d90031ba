import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

/** The root directory of this repository. */
export const projectRoot = join(__dirname, "..", "..");

/** Reads a file from tests/fixtures. */
export function readFixture(path: string): string {
  return readFileSync(join(projectRoot, "tests", "fixtures", path), "utf8");
}

const ignoredDirs = new Set([".git", "bin", "rehearsal", ".pulumi"]);

/** Directories of installed or generated files, which may be anywhere. */
const generatedDirs = new Set(["node_modules", ".opennebula-kubernetes", "venv", ".venv"]);

function listFiles(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) {
      const isIgnored = ignoredDirs.has(entry.name) && directory === projectRoot;
      return isIgnored || generatedDirs.has(entry.name) ? [] : listFiles(path);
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

/** C and Python files that predate their linters. Add none. */
const exemptFiles = [
  "cli/lib/evaluate/runtime/program.py",
  "docker/caretaker/undo/calls.c",
  "docker/library/raft/address_cache.c",
  "docker/library/raft/election_timer.c",
  "docker/mysql/failures.c",
  "docker/mysql/tls.h",
  "docker/sqlite/changes.c",
  "examples/python/__main__.py",
  "tests/fixtures/sdks/python/pulumi_opennebula_kubernetes/__init__.py",
  "tests/support/servers/browserLauncher.py",
];

/** Returns false for an exempt file, and for an SDK that Pulumi has generated for an example. */
function isNew(path: string): boolean {
  return !exemptFiles.includes(path) && !/^examples\/.+\/sdks\//.test(path);
}

/** Lists the C files that must pass the linter. */
export function listNewCFiles(): string[] {
  return findProjectFiles((path) => /\.[ch]$/.test(path)).filter(isNew);
}

/** Lists the Python files that must pass the linter, also scripts without an extension. */
export function listNewPythonFiles(): string[] {
  return findProjectFiles(
    (path) => /\.pyi?$/.test(path) || /^#!.*\bpython/.test(readFirstLine(path)),
  ).filter(isNew);
}

export function listDockerfiles(): string[] {
  return findProjectFiles((path) => /(^|\/)Dockerfile(\.\w+)?$/.test(path));
}

export function listWorkflows(): string[] {
  return findProjectFiles((path) => /\/\.github\/workflows\/[^/]+\.ya?ml$/.test(path));
}

/** Returns the version of an npm package in the clone's node_modules. */
export function readInstalledVersion(name: string): string {
  const manifest = readFileSync(join(projectRoot, "node_modules", name, "package.json"), "utf8");
  return (JSON.parse(manifest) as { version: string }).version;
}
