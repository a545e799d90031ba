import { hash } from "node:crypto";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { packageRoot } from "../util";

/** A file in the build context. `path` is relative to docker/ and uses "/" as the separator. */
interface ContextFile {
  readonly path: string;
  readonly content: Buffer;
}

/** The Docker build context: the files in docker/, and a digest of their paths and contents. */
export interface BuildContext {
  readonly files: readonly ContextFile[];
  readonly digest: string;
}

const stagingDirName = ".opennebula-kubernetes";

let packagedContext: BuildContext | undefined;
const verifiedDirectories = new WeakMap<BuildContext, Set<string>>();

/** Returns the path of this package's docker/ directory. */
export function getPackagedBuildDirectory(): string {
  return join(packageRoot(), "docker");
}

/** Returns this package's docker/ directory as a build context. Cached, because a program can have many front-ends. */
export function getPackagedBuildContext(): BuildContext {
  packagedContext ??= readBuildContext(getPackagedBuildDirectory());
  return packagedContext;
}

/**
 * Reads a build context. Ignores file modes and timestamps, which differ between checkouts. Skips files that the npm
 * package lacks, and the hidden files that editors and file managers create.
 */
export function readBuildContext(directory: string): BuildContext {
  const files = readFilesRecursively(directory).filter(
    ({ path }) => !/(^|[/])([.][^/]*|README[.]md)$/.test(path),
  );
  return { files, digest: computeDigest(files) };
}

// Hashes the output of `sha256sum`, as the Dockerfile's stage `version` does.
function computeDigest(files: readonly ContextFile[]): string {
  const lines = files.map(({ path, content }) => `${hash("sha256", content)}  ./${path}\n`);
  return hash("sha256", lines.join(""));
}

/**
 * Copies the context, with fixed file modes, to a content-addressed directory under the working directory, and returns
 * the relative path. Path and digest are then independent of the workstation and of how the package was installed.
 * Otherwise a preview on another workstation would show an update.
 */
export function stageBuildContext(context: BuildContext, workingDirectory: string): string {
  const name = `docker-${context.digest.slice(0, 16)}`;
  const stagingRoot = join(workingDirectory, stagingDirName);
  const directory = join(stagingRoot, name);
  if (!isStaged(context, directory)) {
    mkdirSync(stagingRoot, { recursive: true });
    writeFileSync(join(stagingRoot, ".gitignore"), "*\n");
    const tempDir = mkdtempSync(join(stagingRoot, "docker-"));
    for (const file of context.files) writeContextFile(join(tempDir, file.path), file.content);
    chmodSync(tempDir, 0o755);
    rmSync(directory, { recursive: true, force: true });
    renameSync(tempDir, directory);
  }
  // Use "/" on Windows too, because the path is stored in the state.
  return `${stagingDirName}/${name}`;
}

/** Returns true if the directory holds the context. Each directory is verified once per process. */
function isStaged(context: BuildContext, directory: string): boolean {
  if (!existsSync(directory)) return false;
  const verified = verifiedDirectories.get(context) ?? new Set();
  if (verified.has(directory)) return true;
  if (computeDigest(readFilesRecursively(directory)) !== context.digest) return false;
  verifiedDirectories.set(context, verified.add(directory));
  return true;
}

function writeContextFile(path: string, content: Buffer): void {
  mkdirSync(dirname(path), { recursive: true });
  chmodSync(dirname(path), 0o755);
  writeFileSync(path, content);
  chmodSync(path, 0o644);
}

function readFilesRecursively(directory: string): ContextFile[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)).split("\\").join("/"))
    .sort()
    .map((path) => ({ path, content: readFileSync(join(directory, path)) }));
}
