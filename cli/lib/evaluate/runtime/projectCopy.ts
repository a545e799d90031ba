// The file functions of a compiled program can't be patched as in `fileShield.ts`, so such a program runs in a copy.
import * as fs from "node:fs";
import { homedir, tmpdir } from "node:os";
import * as path from "node:path";
import { onExit } from "signal-exit";
import { tryOrUndefined, UsageError } from "../../util/errors";
import { formatSizeLimit } from "../../util/format";
import { findWorkTree } from "../../util/git";
import { limits } from "../../util/limits";

/** Directories that are large, and in which programs save nothing. */
const linkedDirectories = new Set([".git", "node_modules"]);

/** A temporary copy of a project's repository, in which a program can save placeholders without harm. */
export class ProjectCopy {
  /** The directory that stands for the file system's root. Without this prefix, a copy's path is its original's. */
  readonly root = fs.realpathSync(fs.mkdtempSync(path.join(tmpdir(), "opennebula-copy-")));
  private readonly cancelRemoval = onExit(() => {
    this.remove();
  });
  private files = 0;
  private bytes = 0;

  /** Copies the repository that contains a directory. */
  fill(projectDir: string): void {
    const project = fs.realpathSync(projectDir);
    const repository = findWorkTree(project) ?? project;
    // A repository of dotfiles contains the whole home directory.
    const isHome = !path.relative(repository, homedir()).startsWith("..");
    const source = isHome ? project : repository;
    this.copyDirectory(source);
    this.linkSurroundings(source);
  }

  /** Returns the path of a directory in the copy. */
  locate(directory: string): string {
    return this.toCopyPath(fs.realpathSync(directory));
  }

  remove(): void {
    this.cancelRemoval();
    fs.rmSync(this.root, { recursive: true, force: true });
  }

  private toCopyPath(original: string): string {
    return path.join(this.root, original.replace(/^(\w):/, "$1"));
  }

  private copyDirectory(directory: string): void {
    fs.mkdirSync(this.toCopyPath(directory), { recursive: true });
    for (const entry of fs.readdirSync(directory, { withFileTypes: true })) {
      const original = path.join(directory, entry.name);
      if (original !== this.root) this.copyEntry(original, entry);
    }
  }

  private copyEntry(original: string, entry: fs.Dirent): void {
    const copy = this.toCopyPath(original);
    // Follow a link to a file, because a write would follow it to the user's file.
    const stats = tryOrUndefined(() => fs.statSync(original));
    const isCopied = isReadable(original) && !linkedDirectories.has(entry.name);
    const isSmall = stats?.isFile() === true && stats.size <= limits.copiedFile;
    this.countFile(original, isCopied && isSmall ? stats.size : 0);
    if (isCopied && entry.isDirectory()) this.copyDirectory(original);
    else if (isCopied && isSmall) {
      fs.copyFileSync(original, copy, fs.constants.COPYFILE_FICLONE);
      // Build tools compare modification times.
      fs.utimesSync(copy, stats.atime, stats.mtime);
    } else if (entry.isSymbolicLink()) {
      const target = path.resolve(path.dirname(original), fs.readlinkSync(original));
      fs.symlinkSync(this.toCopyPath(target), copy, "junction");
    } else fs.symlinkSync(original, copy, "junction");
  }

  private countFile(file: string, bytes: number): void {
    this.files += 1;
    this.bytes += bytes;
    if (this.files <= limits.copiedFiles && this.bytes <= limits.copiedBytes) return;
    throw new UsageError(
      "RepositoryTooLarge",
      `The program runs in a copy of its repository, which exceeded ${limits.copiedFiles.toLocaleString("en-US")} files or ${formatSizeLimit(limits.copiedBytes)} in ${path.dirname(file)}. Move large directories out of the repository, or use a sparse checkout.`,
    );
  }

  /** Links everything outside the copied directory, so that relative paths such as `../sdk` still resolve. */
  private linkSurroundings(directory: string): void {
    const parent = path.dirname(directory);
    if (parent === directory) return;
    for (const name of isReadable(parent) ? fs.readdirSync(parent) : []) {
      const original = path.join(parent, name);
      if (original !== directory) fs.symlinkSync(original, this.toCopyPath(original), "junction");
    }
    this.linkSurroundings(parent);
  }
}

function isReadable(file: string): boolean {
  try {
    fs.accessSync(file, fs.constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
