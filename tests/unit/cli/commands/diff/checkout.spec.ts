import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { checkOutCommit, isDirty } from "../../../../../cli/commands/diff/checkout";
import { DiffProject } from "../../../../support/cli/diffProject";
import { expectError } from "../../../../support/mocha/errors";
import { useTools } from "../../../../support/mocha/tools";

describe("checkOutCommit", () => {
  useTools("git");
  let project: DiffProject;

  beforeEach(() => {
    project = new DiffProject();
    project.write("text", "first");
    project.commit();
    project.git("tag", "first");
    project.write("text", "second");
    project.commit();
  });
  afterEach(() => {
    expect(project.listWorktrees()).to.have.lengthOf(1);
  });

  it("checks out the commit's files and links unchanged dependencies", () => {
    const { directory = "", remove } = checkOutCommit(project.directory, "first");
    try {
      expect(readdirSync(directory)).to.include("text");
      expect(readlinkSync(join(directory, "node_modules"))).to.equal(
        join(project.directory, "node_modules"),
      );
    } finally {
      remove();
    }
    expect(existsSync(directory)).to.equal(false);
    expect(existsSync(join(project.directory, "node_modules"))).to.equal(true);
  });

  it("returns the project's subdirectory", () => {
    project.write("cloud/Pulumi.yaml", "name: cloud\nruntime: nodejs\n");
    project.commit();
    const { directory, remove } = checkOutCommit(join(project.directory, "cloud"), "HEAD");
    remove();
    expect(directory).to.match(/\/cloud$/);
  });

  it("finds a project that has moved, and no project before it was added", () => {
    project.write("old/Pulumi.yaml", "name: other\nruntime: nodejs\n");
    project.commit("began");
    project.git("mv", "old", "new");
    project.commit("moved");
    const found = ["HEAD~1", "first"].map((ref) => {
      const { directory, remove } = checkOutCommit(join(project.directory, "new"), ref);
      remove();
      return directory?.split("/").at(-1);
    });
    expect(found).to.deep.equal(["old", undefined]);
  });

  it("decrypts git-crypt files and doesn't download Git LFS files", () => {
    project.write(".git/git-crypt/key", "opened");
    project.write(".gitattributes", "text filter=git-crypt\nlarge filter=lfs\n");
    project.write("large", "pointer");
    const filters = {
      "git-crypt": 'cat "$(git rev-parse --git-dir)/git-crypt/key"',
      lfs: 'test "$GIT_LFS_SKIP_SMUDGE" = 1 && cat',
    };
    project.commit();
    for (const [name, smudge] of Object.entries(filters)) {
      project.git("config", `filter.${name}.smudge`, smudge);
      project.git("config", `filter.${name}.required`, "true");
    }
    const { directory = "", remove } = checkOutCommit(project.directory, "HEAD");
    const found = ["text", "large"].map((name) => readFileSync(join(directory, name), "utf8"));
    remove();
    expect(found).to.deep.equal(["opened", "pointer"]);
  });

  it("leaves the user's index, hooks and other worktrees untouched", () => {
    const hook = project.write(".git/hooks/post-checkout", "#!/bin/sh\nexit 1\n", 0o755);
    const elsewhere = `${project.directory}-unplugged`;
    project.git("worktree", "add", "--quiet", "--no-checkout", elsewhere, "first");
    rmSync(elsewhere, { recursive: true });
    // `git commit -a` passes these variables to a hook.
    const index = project.resolve(".git/next-index-7.lock");
    copyFileSync(project.resolve(".git/index"), index);
    Object.assign(process.env, { GIT_INDEX_FILE: index, GIT_DIR: project.resolve(".git") });
    try {
      project.write("text", "third");
      project.git("add", "text");
      checkOutCommit(project.directory, "first").remove();
      expect(project.git("diff", "--cached", "--name-only").trim()).to.equal("text");
    } finally {
      for (const name of ["GIT_INDEX_FILE", "GIT_DIR"]) Reflect.deleteProperty(process.env, name);
    }
    expect(project.listWorktrees()).to.have.lengthOf(2);
    project.git("worktree", "prune");
    rmSync(hook);
  });

  it("writes nothing to the repository, and supports git commands in the checkout", () => {
    const all = () => readdirSync(project.resolve(".git"), { recursive: true }).sort();
    const before = all();
    const { directory = "", remove } = checkOutCommit(project.directory, "first");
    const tag = execFileSync("git", ["describe", "--tags"], { cwd: directory, encoding: "utf8" });
    expect(all()).to.deep.equal(before);
    remove();
    expect(tag.trim()).to.equal("first");
  });

  it("works in another user's repository, even if git ignores safe.directory on the command line", () => {
    // Ubuntu 22.04's git behaves like this.
    const script = `#!/bin/sh\nfor word; do case $word in safe.directory*) set -- "$@" core.pager=;; *) set -- "$@" "$word";; esac; shift; done\nGIT_TEST_ASSUME_DIFFERENT_OWNER=1 PATH=\${PATH#*:} exec git "$@"\n`;
    project.write("node_modules/tools/git", script, 0o755);
    const originalPath = process.env["PATH"] ?? "";
    process.env["PATH"] = `${project.resolve("node_modules/tools")}:${originalPath}`;
    try {
      expect(isDirty(project.directory)).to.equal(false);
      checkOutCommit(project.directory, "first").remove();
    } finally {
      process.env["PATH"] = originalPath;
    }
  });

  it("checks out submodules at their pinned commits", () => {
    const other = new DiffProject();
    other.write("address", "former");
    other.commit();
    project.git(
      "-c",
      "protocol.file.allow=always",
      "submodule",
      "add",
      "-q",
      other.directory,
      "lib",
    );
    project.commit();
    other.write("address", "new");
    other.commit();
    project.git("-C", "lib", "pull", "-q");
    project.commit();
    const { directory = "", remove } = checkOutCommit(project.directory, "HEAD~1");
    const text = readFileSync(join(directory, "lib", "address"), "utf8");
    remove();
    expect(text).to.equal("former");
  });

  it("rejects a ref that isn't a commit", () => {
    for (const [ref, hint] of [
      ["nowhere", "git rev-parse"],
      ["--all", "git rev-parse"],
      ["0".repeat(40), "new branch"],
    ] as const) {
      const { message } = expectError(
        () => checkOutCommit(project.directory, ref),
        "CommitNotFound",
      );
      expect(message).to.contain(`"${ref}"`).and.contain(hint);
    }
  });

  it("returns no project before the first commit", () => {
    const other = new DiffProject();
    other.git("init", "--quiet");
    expect(checkOutCommit(other.directory, "HEAD").directory).to.equal(undefined);
  });

  it("suggests fetching a commit that a shallow clone lacks", () => {
    const clone = `${project.directory}-clone`;
    project.git("clone", "--quiet", "--depth=1", `file://${project.directory}`, clone);
    const { message } = expectError(() => checkOutCommit(clone, "HEAD~1"), "CommitNotFound");
    expect(message).to.contain("git fetch --unshallow");
    rmSync(clone, { recursive: true });
  });

  it("rejects a directory outside a git repository", () => {
    expectError(() => checkOutCommit(tmpdir(), "main"), "NotAGitRepository");
  });

  it("isDirty detects changes to tracked files only", () => {
    expect(isDirty(project.directory)).to.equal(false);
    project.write("untracked", "");
    expect(isDirty(project.directory)).to.equal(false);
    project.write("text", "third");
    expect(isDirty(project.directory)).to.equal(true);
  });
});
