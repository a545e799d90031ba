import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { errorText, UsageError } from "../../../lib/util/errors";
import { git } from "../../../lib/util/git";
import { isObject } from "../../../lib/util/json";
import { load } from "../../../lib/yaml/jsYaml";
import { readProject } from "../../../lib/yaml/projectFile";
import { bringPackages } from "./dependencies";
import { writeTree } from "./worktree";

/** A temporary checkout of the project at another commit. */
export interface Checkout {
  /** The project directory in the checkout; undefined if the commit doesn't contain the project. */
  readonly folder: string | undefined;
  readonly remove: () => void;
}

/** Checks out a commit into a temporary directory, with the dependencies needed to run its program. */
export function checkOut(cwd: string, ref: string): Checkout {
  const root = getRepositoryRoot(cwd);
  const commit = resolveCommit(root, ref);
  const projectDir = commit === undefined ? undefined : findProjectDirectory(root, commit, cwd);
  if (commit === undefined || projectDir === undefined) {
    return { folder: undefined, remove: () => undefined };
  }
  const temporary = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "opennebula-diff-")));
  const checkoutDir = path.join(temporary, "files");
  const remove = (): void => {
    fs.rmSync(temporary, { recursive: true, force: true });
  };
  try {
    fs.mkdirSync(checkoutDir);
    writeTree(root, commit, checkoutDir, path.join(temporary, "git"));
    const differs = (subdirectory: string): boolean =>
      git(root, "diff", "--name-only", commit, "--", subdirectory || ".") !== "";
    bringPackages({ root, place: checkoutDir, ref, differs }, projectDir);
    const subdirectory = path.relative(readProject(cwd).folder, cwd);
    const directory = path.join(checkoutDir, projectDir, subdirectory);
    const existing = fs.existsSync(directory) ? directory : path.join(checkoutDir, projectDir);
    return { folder: existing, remove };
  } catch (error) {
    remove();
    throw error;
  }
}

/** Finds the project's directory in a commit, relative to the repository root. A moved project is found by name. */
function findProjectDirectory(root: string, commit: string, cwd: string): string | undefined {
  const { folder: directory, name } = readProject(cwd);
  const projectDir = path.relative(root, fs.realpathSync(directory));
  const files = git(root, "ls-tree", "-r", "-z", "--name-only", "--full-tree", commit)
    .split("\0")
    .filter((file) => /(^|\/)Pulumi\.(ya?ml|json)$/.test(file));
  const directories = files.map((file) => path.normalize(path.dirname(file)).replace(/^\.$/, ""));
  if (directories.includes(projectDir)) return projectDir;
  return directories.find(
    (_, index) => parseProjectName(git(root, "show", `${commit}:${files[index] ?? ""}`)) === name,
  );
}

/** Returns true if tracked files have uncommitted changes. */
export function isDirty(cwd: string): boolean {
  return git(getRepositoryRoot(cwd), "status", "--porcelain", "--untracked-files=no").trim() !== "";
}

/** Returns a directory's path relative to its repository root; empty for the root itself. */
export function placeOf(cwd: string): string {
  return path.relative(getRepositoryRoot(cwd), fs.realpathSync(cwd)).replaceAll("\\", "/");
}

function getRepositoryRoot(cwd: string): string {
  try {
    return fs.realpathSync(git(cwd, "rev-parse", "--show-toplevel").trim());
  } catch (error) {
    if (!errorText(error).includes("not a git repository")) throw error;
    const message = `${cwd} isn't in a git repository, so there is no base to compare with.`;
    throw new UsageError("NotAGitRepository", message);
  }
}

/** Resolves a ref to a commit. Returns undefined if the repository has no commits, as in the first pre-commit hook. */
function resolveCommit(root: string, ref: string): string | undefined {
  try {
    const args = ["--verify", "--quiet", "--end-of-options", `${ref}^{commit}`];
    return git(root, "rev-parse", ...args).trim();
  } catch {
    if (git(root, "rev-list", "--max-count=1", "--all") === "") return undefined;
    const isShallow = git(root, "rev-parse", "--is-shallow-repository").trim() === "true";
    const hint = /^0{40,}$/.test(ref)
      ? "An all-zero ID means a new branch. Specify the branch that it started from, such as origin/main"
      : isShallow
        ? 'This clone is shallow. Run "git fetch --unshallow", or set fetch-depth: 0 on the checkout action'
        : 'Specify a branch, tag or commit that "git rev-parse" accepts';
    throw new UsageError("CommitNotFound", `Commit "${ref}" was not found. ${hint}.`);
  }
}

function parseProjectName(text: string): unknown {
  try {
    const content = load(text);
    return isObject(content) ? content["name"] : undefined;
  } catch {
    return undefined;
  }
}
