import { execFileSync } from "node:child_process";
import { existsSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { UsageError } from "./errors";

/**
 * Removes Git's repository variables from an environment. In a hook, they point to the index of the commit in progress.
 */
export function omitGitVariables(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  // Keep the user's Git configuration, and the settings needed to reach the remote of a partial clone.
  const kept =
    /^GIT_(ASKPASS|SSH|SSH_COMMAND|SSH_VARIANT|SSL_\w+|TERMINAL_PROMPT|EXEC_PATH|CONFIG_(GLOBAL|SYSTEM|NOSYSTEM|COUNT|(KEY|VALUE)_\d+))$/;
  const entries = Object.entries(env).filter(([name]) => !/^GIT_/i.test(name) || kept.test(name));
  return Object.fromEntries(entries);
}

// User hooks, such as husky's post-checkout, must not run in temporary checkouts.
const settings = ["-c", "core.hooksPath=/dev/null"];

/**
 * Returns GIT_DIR and GIT_WORK_TREE for a directory. With them, Git accepts a repository owned by another user, as is
 * common in containers. Git before 2.38 ignores `safe.directory` on the command line. The repository is trusted anyway,
 * since it holds the user's program.
 */
function locateRepository(cwd: string, { GIT_DIR, GIT_WORK_TREE }: NodeJS.ProcessEnv) {
  for (let directory = realpathSync(cwd); ; directory = dirname(directory)) {
    const found = join(directory, ".git");
    if (isRepository(found)) return { GIT_DIR: found, GIT_WORK_TREE: directory };
    if (dirname(directory) === directory) break;
  }
  // Fall back to the Git variables, because some CI servers keep the work tree outside the repository.
  const isNamed = GIT_DIR !== undefined && GIT_WORK_TREE !== undefined;
  return isNamed ? { GIT_DIR: resolve(GIT_DIR), GIT_WORK_TREE: resolve(GIT_WORK_TREE) } : {};
}

/** Returns the root of the work tree that contains a directory, without running Git. */
export function findWorkTree(directory: string): string | undefined {
  return locateRepository(directory, {}).GIT_WORK_TREE;
}

/** Returns true for a Git directory, or for the .git file of a worktree or submodule. */
function isRepository(path: string): boolean {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile();
  return isFile === true || existsSync(join(path, "HEAD"));
}

/** Runs Git in the repository that contains `cwd`, with hooks and optional index updates disabled. */
export function runGit(cwd: string, ...args: readonly string[]): string {
  const env = {
    ...omitGitVariables(process.env),
    ...locateRepository(cwd, process.env),
    GIT_OPTIONAL_LOCKS: "0",
    // Skip Git LFS downloads: a CI job may have neither the credentials nor the time.
    GIT_LFS_SKIP_SMUDGE: "1",
    LC_ALL: "C",
  };
  try {
    return execFileSync("git", [...settings, ...args], {
      cwd,
      env,
      encoding: "utf8",
      maxBuffer: 2 ** 28,
      stdio: ["ignore", "pipe", "pipe"],
    });
  } catch (error) {
    const subcommand = args.find((arg, index) => arg !== "-c" && args[index - 1] !== "-c") ?? "";
    throw new UsageError("GitFailed", `git ${subcommand} failed: ${formatGitError(error)}`);
  }
}

function formatGitError(error: unknown): string {
  if (error instanceof Error && "code" in error && error.code === "ENOENT") {
    return "Git isn't installed or isn't on PATH. Install it.";
  }
  const stderr = error instanceof Error && "stderr" in error ? String(error.stderr) : String(error);
  const lines = stderr.trim().split("\n");
  return lines.find((line) => /^(fatal|error): /.test(line)) ?? lines.at(-1) ?? "";
}
