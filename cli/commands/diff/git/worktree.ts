import * as fs from "node:fs";
import * as path from "node:path";
import { Failure } from "../../../lib/util/errors";
import { git } from "../../../lib/util/git";

/**
 * Writes the files of a commit into an empty folder, where programs can ask git for that commit. It is a worktree that the
 * repository doesn't know: nothing is written there, so it may be read-only, and a kill leaves nothing behind in it.
 */
export function writeTree(root: string, commit: string, place: string, own: string): void {
  const shared = gitPath(root, "--git-common-dir");
  fs.mkdirSync(own, { recursive: true });
  fs.writeFileSync(path.join(own, "HEAD"), `${commit}\n`);
  fs.writeFileSync(path.join(own, "commondir"), `${shared}\n`);
  fs.writeFileSync(path.join(place, ".git"), `gitdir: ${own}\n`);
  // git-crypt looks for its keys beside HEAD.
  const keys = path.join(shared, "git-crypt");
  if (fs.existsSync(keys)) fs.symlinkSync(keys, path.join(own, "git-crypt"), "junction");
  git(place, ...sparseSettings(root, own), "reset", "--hard", "--quiet");
  if (fs.existsSync(path.join(shared, "lfs", "objects"))) writeLargeFiles(place);
  for (const [name, wanted] of submodulesIn(root, commit)) {
    const [from, to] = [path.join(root, name), path.join(place, name)];
    // Who hasn't brought a submodule here doesn't need it for the program either.
    if (!fs.existsSync(path.join(from, ".git"))) continue;
    if (!hasCommit(from, wanted)) {
      throw new Failure(
        `The submodule ${name} lacks the commit ${wanted}, which ${commit} has there; run "git -C ${name} fetch origin ${wanted}".`,
      );
    }
    fs.mkdirSync(to, { recursive: true });
    writeTree(from, wanted, to, path.join(own, "modules", name));
  }
}

/** Puts in what Git LFS has here. For the others, and without that program, the file only names its content. */
function writeLargeFiles(place: string): void {
  try {
    git(place, "lfs", "checkout");
  } catch {
    return;
  }
}

/** Takes over which files the user has: a large repository may have far more. */
function sparseSettings(root: string, own: string): string[] {
  const patterns = gitPath(root, "--git-path", "info/sparse-checkout");
  const isOn = (key: string): boolean => setting(root, key) === "true";
  if (!isOn("core.sparseCheckout") || !fs.existsSync(patterns)) {
    return ["-c", "core.sparseCheckout=false"];
  }
  fs.mkdirSync(path.join(own, "info"));
  fs.copyFileSync(patterns, path.join(own, "info", "sparse-checkout"));
  const cone = String(isOn("core.sparseCheckoutCone"));
  return ["-c", "core.sparseCheckout=true", "-c", `core.sparseCheckoutCone=${cone}`];
}

function setting(root: string, key: string): string {
  return git(root, "config", "--type=bool", "--default=false", "--get", key).trim();
}

function gitPath(root: string, ...question: readonly string[]): string {
  return path.resolve(root, git(root, "rev-parse", ...question).trim());
}

/** The submodules of a commit, each with the commit that belongs to it. */
function submodulesIn(root: string, commit: string): (readonly [name: string, commit: string])[] {
  const entries = git(root, "ls-tree", "-r", "-z", "--full-tree", commit).split("\0");
  return entries.flatMap((entry) => {
    const [, wanted, name] = /^160000 commit (\w+)\t(.*)$/s.exec(entry) ?? [];
    return wanted === undefined || name === undefined ? [] : [[name, wanted] as const];
  });
}

function hasCommit(root: string, commit: string): boolean {
  try {
    git(root, "cat-file", "-e", `${commit}^{commit}`);
    return true;
  } catch {
    return false;
  }
}
