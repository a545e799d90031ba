import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { errorText, Failure } from "../../../lib/util/errors";
import { git } from "../../../lib/util/git";
import { isObject } from "../../../lib/util/json";
import { load } from "../../../lib/yaml/jsYaml";
import { readProject } from "../../../lib/yaml/projectFile";
import { bringPackages } from "./dependencies";
import { writeTree } from "./worktree";

/** The same project at another commit, in a temporary folder that `remove` deletes. */
export interface Checkout {
  /** Folder of the project in it; undefined if the commit doesn't have the project yet. */
  readonly folder: string | undefined;
  readonly remove: () => void;
}

/** Writes a commit's files into a folder of their own, with the packages to run them. */
export function checkOut(cwd: string, ref: string): Checkout {
  const root = topLevel(cwd);
  const commit = commitOf(root, ref);
  const within = commit === undefined ? undefined : projectAt(root, commit, cwd);
  if (commit === undefined || within === undefined) {
    return { folder: undefined, remove: () => undefined };
  }
  const temporary = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "opennebula-diff-")));
  const place = path.join(temporary, "files");
  const remove = (): void => {
    fs.rmSync(temporary, { recursive: true, force: true });
  };
  try {
    fs.mkdirSync(place);
    writeTree(root, commit, place, path.join(temporary, "git"));
    const differs = (below: string): boolean =>
      git(root, "diff", "--name-only", commit, "--", below || ".") !== "";
    bringPackages({ root, place, ref, differs }, within);
    const below = path.relative(readProject(cwd).folder, cwd);
    const folder = path.join(place, within, below);
    return { folder: fs.existsSync(folder) ? folder : path.join(place, within), remove };
  } catch (error) {
    remove();
    throw error;
  }
}

/** Folder of the project in a commit, relative to the repository's; undefined if it isn't there yet. It may have moved. */
function projectAt(root: string, commit: string, cwd: string): string | undefined {
  const { folder, name } = readProject(cwd);
  const within = path.relative(root, fs.realpathSync(folder));
  const files = git(root, "ls-tree", "-r", "-z", "--name-only", "--full-tree", commit)
    .split("\0")
    .filter((file) => /(^|\/)Pulumi\.(ya?ml|json)$/.test(file));
  const folders = files.map((file) => path.normalize(path.dirname(file)).replace(/^\.$/, ""));
  if (folders.includes(within)) return within;
  return folders.find(
    (_, index) => nameIn(git(root, "show", `${commit}:${files[index] ?? ""}`)) === name,
  );
}

/** True if the working tree differs from its commit. */
export function isDirty(cwd: string): boolean {
  return git(topLevel(cwd), "status", "--porcelain", "--untracked-files=no").trim() !== "";
}

/** A folder's path in its repository; empty for the repository's own. */
export function placeOf(cwd: string): string {
  return path.relative(topLevel(cwd), fs.realpathSync(cwd)).replaceAll("\\", "/");
}

function topLevel(cwd: string): string {
  try {
    return fs.realpathSync(git(cwd, "rev-parse", "--show-toplevel").trim());
  } catch (error) {
    if (!errorText(error).includes("not a git repository")) throw error;
    throw new Failure(`${cwd} isn't in a git repository, so there is no base to compare with.`);
  }
}

/** The commit that a name means; undefined before the first one, as in its own pre-commit hook. */
function commitOf(root: string, ref: string): string | undefined {
  try {
    return git(
      root,
      "rev-parse",
      "--verify",
      "--quiet",
      "--end-of-options",
      `${ref}^{commit}`,
    ).trim();
  } catch {
    if (git(root, "rev-list", "--max-count=1", "--all") === "") return undefined;
    const isShallow = git(root, "rev-parse", "--is-shallow-repository").trim() === "true";
    const advice = /^0{40,}$/.test(ref)
      ? "this stands for a new branch; name the one that it comes from, such as origin/main"
      : isShallow
        ? 'this clone is shallow, so fetch it first ("git fetch --unshallow", or fetch-depth: 0 of the checkout action)'
        : 'name a branch, tag or commit that "git rev-parse" knows';
    throw new Failure(`There is no commit "${ref}": ${advice}.`);
  }
}

function nameIn(text: string): unknown {
  try {
    const content = load(text);
    return isObject(content) ? content["name"] : undefined;
  } catch {
    return undefined;
  }
}
