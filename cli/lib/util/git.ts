import { execFileSync } from "node:child_process";
import { existsSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { Failure } from "./errors";

/** The environment without git's own variables: in a hook, they name the index of the commit that is being made. */
export function withoutGit(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  // These say how to reach the server of a partial clone, and which settings the user has.
  const kept =
    /^GIT_(ASKPASS|SSH|SSH_COMMAND|SSH_VARIANT|SSL_\w+|TERMINAL_PROMPT|EXEC_PATH|CONFIG_(GLOBAL|SYSTEM|NOSYSTEM|COUNT|(KEY|VALUE)_\d+))$/;
  const entries = Object.entries(env).filter(([name]) => !/^GIT_/i.test(name) || kept.test(name));
  return Object.fromEntries(entries);
}

// A hook of the user's, such as husky's post-checkout, belongs to the user's own checkouts.
const settings = ["-c", "core.hooksPath=/dev/null"];

/**
 * Names the repository of a folder to git. It then works on one of another user, as most are in a container. Settings that
 * allow this are ignored on the command line before git 2.38. What is there is run anyway: it is the user's program.
 */
function repositoryOf(cwd: string, { GIT_DIR, GIT_WORK_TREE }: NodeJS.ProcessEnv) {
  for (let folder = realpathSync(cwd); ; folder = dirname(folder)) {
    const found = join(folder, ".git");
    if (isRepository(found)) return { GIT_DIR: found, GIT_WORK_TREE: folder };
    if (dirname(folder) === folder) break;
  }
  // Some servers have the files of a project elsewhere than its repository.
  const isNamed = GIT_DIR !== undefined && GIT_WORK_TREE !== undefined;
  return isNamed ? { GIT_DIR: resolve(GIT_DIR), GIT_WORK_TREE: resolve(GIT_WORK_TREE) } : {};
}

/** True for a repository, and for the file that leads to it from a worktree or a submodule. */
function isRepository(place: string): boolean {
  const isFile = statSync(place, { throwIfNoEntry: false })?.isFile();
  return isFile === true || existsSync(join(place, "HEAD"));
}

/** Runs git on the repository of a folder, and changes neither the user's index nor the working tree. */
export function git(cwd: string, ...args: readonly string[]): string {
  const env = {
    ...withoutGit(process.env),
    ...repositoryOf(cwd, process.env),
    GIT_OPTIONAL_LOCKS: "0",
    // Git LFS fetches nothing: a job may have neither the login nor the time.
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
    const verb = args.find((arg, index) => arg !== "-c" && args[index - 1] !== "-c") ?? "";
    throw new Failure(`git ${verb} failed: ${reasonOf(error)}`);
  }
}

function reasonOf(error: unknown): string {
  if (error instanceof Error && "code" in error && error.code === "ENOENT") {
    return "it isn't installed, or not on PATH; install git.";
  }
  const said = error instanceof Error && "stderr" in error ? String(error.stderr) : String(error);
  const lines = said.trim().split("\n");
  return lines.find((line) => /^(fatal|error): /.test(line)) ?? lines.at(-1) ?? "";
}
