import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import * as v from "valibot";
import { getErrorMessage, tryOrUndefined, UsageError } from "../../lib/util/errors";
import { runGit } from "../../lib/util/git";
import { matchShape } from "../../lib/util/shape";
import { load } from "../../lib/yaml/jsYaml";
import { readProject } from "../../lib/yaml/project";
import { provideDependencies } from "./dependencies";
import { type IgnoredFiles, shareIgnoredFiles } from "./ignoredFiles";

/** A temporary checkout of the project at another commit. */
export interface GitCheckout {
  /** The project directory in the checkout; undefined if the commit doesn't contain the project. */
  readonly directory: string | undefined;
  readonly ignored?: IgnoredFiles;
  readonly remove: () => void;
}

/** Checks out a commit into a temporary directory, with the dependencies needed to run its program. */
export function checkOutCommit(cwd: string, ref: string): GitCheckout {
  const root = getRepositoryRoot(cwd);
  const commit = resolveCommit(root, ref);
  const projectDir = commit === undefined ? undefined : findProjectDirectory(root, commit, cwd);
  if (commit === undefined || projectDir === undefined) {
    return { directory: undefined, remove: () => undefined };
  }
  const temporary = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "opennebula-diff-")));
  const checkoutDir = path.join(temporary, "files");
  const remove = (): void => {
    fs.rmSync(temporary, { recursive: true, force: true });
  };
  try {
    fs.mkdirSync(checkoutDir);
    createWorktree(root, commit, checkoutDir, path.join(temporary, "git"));
    const differs = (subdirectory: string): boolean =>
      runGit(root, "diff", "--name-only", commit, "--", subdirectory || ".") !== "";
    provideDependencies({ root, checkoutDir, ref, differs }, projectDir);
    const subdirectory = path.relative(readProject(cwd).directory, cwd);
    const directory = path.join(checkoutDir, projectDir, subdirectory);
    const existing = fs.existsSync(directory) ? directory : path.join(checkoutDir, projectDir);
    return { directory: existing, ignored: shareIgnoredFiles(root, checkoutDir), remove };
  } catch (error) {
    remove();
    throw error;
  }
}

/** Finds the project's directory in a commit, relative to the repository root. A moved project is found by name. */
function findProjectDirectory(root: string, commit: string, cwd: string): string | undefined {
  const { directory, name } = readProject(cwd);
  const projectDir = path.relative(root, fs.realpathSync(directory));
  const files = runGit(root, "ls-tree", "-r", "-z", "--name-only", "--full-tree", commit)
    .split("\0")
    .filter((file) => /(^|\/)Pulumi\.(ya?ml|json)$/.test(file));
  const directories = files.map((file) => path.normalize(path.dirname(file)).replace(/^\.$/, ""));
  if (directories.includes(projectDir)) return projectDir;
  return directories.find(
    (_, index) =>
      parseProjectName(runGit(root, "show", `${commit}:${files[index] ?? ""}`)) === name,
  );
}

/** Returns true if tracked files have uncommitted changes. */
export function isDirty(cwd: string): boolean {
  const root = getRepositoryRoot(cwd);
  return runGit(root, "status", "--porcelain", "--untracked-files=no").trim() !== "";
}

/** Returns a directory's path relative to its repository root; empty for the root itself. */
export function getRepositoryPath(cwd: string): string {
  return path.relative(getRepositoryRoot(cwd), fs.realpathSync(cwd)).replaceAll("\\", "/");
}

export function getRepositoryRoot(cwd: string): string {
  try {
    return fs.realpathSync(runGit(cwd, "rev-parse", "--show-toplevel").trim());
  } catch (error) {
    if (!getErrorMessage(error).includes("not a git repository")) throw error;
    const message = `${cwd} isn't in a git repository, so there is no base to compare with.`;
    throw new UsageError("NotAGitRepository", message);
  }
}

/** Resolves a ref to a commit. Returns undefined if the repository has no commits, as in the first pre-commit hook. */
function resolveCommit(root: string, ref: string): string | undefined {
  try {
    const args = ["--verify", "--quiet", "--end-of-options", `${ref}^{commit}`];
    return runGit(root, "rev-parse", ...args).trim();
  } catch {
    if (runGit(root, "rev-list", "--max-count=1", "--all") === "") return undefined;
    const isShallow = runGit(root, "rev-parse", "--is-shallow-repository").trim() === "true";
    const hint = /^0{40,}$/.test(ref)
      ? "An all-zero ID means a new branch. Specify the branch that it started from, such as origin/main"
      : isShallow
        ? 'This clone is shallow. Run "git fetch --unshallow", or set fetch-depth: 0 on the checkout action'
        : 'Specify a branch, tag or commit that "git rev-parse" accepts';
    throw new UsageError("CommitNotFound", `Commit "${ref}" was not found. ${hint}.`);
  }
}

function parseProjectName(text: string): unknown {
  const content = tryOrUndefined(() => load(text));
  return matchShape(v.object({ name: v.unknown() }), content)?.name;
}

/**
 * Checks out a commit into an empty directory, as a git worktree that isn't registered with the repository. Nothing is
 * written to the repository, so it can be read-only, and a killed process leaves nothing behind in it.
 */
function createWorktree(root: string, commit: string, directory: string, gitDir: string): void {
  const shared = getGitPath(root, "--git-common-dir");
  fs.mkdirSync(gitDir, { recursive: true });
  fs.writeFileSync(path.join(gitDir, "HEAD"), `${commit}\n`);
  fs.writeFileSync(path.join(gitDir, "commondir"), `${shared}\n`);
  fs.writeFileSync(path.join(directory, ".git"), `gitdir: ${gitDir}\n`);
  // Link git-crypt's keys into the new git directory, because git-crypt looks for them there.
  const keys = path.join(shared, "git-crypt");
  if (fs.existsSync(keys)) fs.symlinkSync(keys, path.join(gitDir, "git-crypt"), "junction");
  runGit(directory, ...configureSparseCheckout(root, gitDir), "reset", "--hard", "--quiet");
  // Check out the Git LFS files that are stored locally. The rest, or all if git-lfs is missing, stay pointer files.
  const usesLfs = fs.existsSync(path.join(shared, "lfs", "objects"));
  if (usesLfs) tryOrUndefined(() => runGit(directory, "lfs", "checkout"));
  for (const [name, submoduleCommit] of listSubmodules(root, commit)) {
    const [from, to] = [path.join(root, name), path.join(directory, name)];
    // Skip submodules that the user hasn't initialized, because the program evidently runs without them.
    if (!fs.existsSync(path.join(from, ".git"))) continue;
    if (!hasCommit(from, submoduleCommit)) {
      throw new UsageError(
        "SubmoduleCommitNotFound",
        `Submodule ${name} lacks commit ${submoduleCommit}, which ${commit} references. Run "git -C ${name} fetch origin ${submoduleCommit}".`,
      );
    }
    fs.mkdirSync(to, { recursive: true });
    createWorktree(from, submoduleCommit, to, path.join(gitDir, "modules", name));
  }
}

/** Copies the user's sparse-checkout patterns, and returns the git options that apply them. */
function configureSparseCheckout(root: string, gitDir: string): string[] {
  const patterns = getGitPath(root, "--git-path", "info/sparse-checkout");
  const isEnabled = (key: string): boolean =>
    runGit(root, "config", "--type=bool", "--default=false", "--get", key).trim() === "true";
  if (!isEnabled("core.sparseCheckout") || !fs.existsSync(patterns)) {
    return ["-c", "core.sparseCheckout=false"];
  }
  fs.mkdirSync(path.join(gitDir, "info"));
  fs.copyFileSync(patterns, path.join(gitDir, "info", "sparse-checkout"));
  const cone = String(isEnabled("core.sparseCheckoutCone"));
  return ["-c", "core.sparseCheckout=true", "-c", `core.sparseCheckoutCone=${cone}`];
}

function getGitPath(root: string, ...args: readonly string[]): string {
  return path.resolve(root, runGit(root, "rev-parse", ...args).trim());
}

/** Lists a commit's submodules, each with the commit that it is pinned to. */
function listSubmodules(root: string, commit: string): (readonly [name: string, commit: string])[] {
  const entries = runGit(root, "ls-tree", "-r", "-z", "--full-tree", commit).split("\0");
  return entries.flatMap((entry) => {
    const [, submoduleCommit, name] = /^160000 commit (\w+)\t(.*)$/s.exec(entry) ?? [];
    return submoduleCommit && name ? [[name, submoduleCommit] as const] : [];
  });
}

function hasCommit(root: string, commit: string): boolean {
  return tryOrUndefined(() => runGit(root, "cat-file", "-e", `${commit}^{commit}`)) !== undefined;
}
