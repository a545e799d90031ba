import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { checkOut, isDirty } from "../../../../../../cli/commands/diff/git/checkout";
import { DiffProject } from "../../../../../support/diffProject";

describe("a checkout of another commit", () => {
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
    expect(project.worktrees()).to.have.lengthOf(1);
  });

  it("has that commit's files, and this side's packages where both need the same", () => {
    const { folder = "", remove } = checkOut(project.folder, "first");
    try {
      expect(readdirSync(folder)).to.include("text");
      expect(readlinkSync(join(folder, "node_modules"))).to.equal(
        join(project.folder, "node_modules"),
      );
    } finally {
      remove();
    }
    expect(existsSync(folder)).to.equal(false);
    expect(existsSync(join(project.folder, "node_modules"))).to.equal(true);
  });

  it("is of the project's folder in the repository", () => {
    project.write("cloud/Pulumi.yaml", "name: cloud\nruntime: nodejs\n");
    project.commit();
    const { folder, remove } = checkOut(join(project.folder, "cloud"), "HEAD");
    remove();
    expect(folder).to.match(/\/cloud$/);
  });

  it("finds the project where it was before it moved, and nothing before it began", () => {
    project.write("old/Pulumi.yaml", "name: other\nruntime: nodejs\n");
    project.commit("began");
    project.git("mv", "old", "new");
    project.commit("moved");
    const found = ["HEAD~1", "first"].map((ref) => {
      const { folder, remove } = checkOut(join(project.folder, "new"), ref);
      remove();
      return folder?.split("/").at(-1);
    });
    expect(found).to.deep.equal(["old", undefined]);
  });

  it("opens files that git-crypt locks, and fetches none of Git LFS", () => {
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
    const { folder = "", remove } = checkOut(project.folder, "HEAD");
    const found = ["text", "large"].map((name) => readFileSync(join(folder, name), "utf8"));
    remove();
    expect(found).to.deep.equal(["opened", "pointer"]);
  });

  it("leaves the index, hooks and other worktrees of the user alone", () => {
    const hook = project.write(".git/hooks/post-checkout", "#!/bin/sh\nexit 1\n", 0o755);
    const elsewhere = `${project.folder}-unplugged`;
    project.git("worktree", "add", "--quiet", "--no-checkout", elsewhere, "first");
    rmSync(elsewhere, { recursive: true });
    // As `git commit -a` gives them to a hook.
    const index = project.at(".git/next-index-7.lock");
    copyFileSync(project.at(".git/index"), index);
    Object.assign(process.env, { GIT_INDEX_FILE: index, GIT_DIR: project.at(".git") });
    try {
      project.write("text", "third");
      project.git("add", "text");
      checkOut(project.folder, "first").remove();
      expect(project.git("diff", "--cached", "--name-only").trim()).to.equal("text");
    } finally {
      for (const name of ["GIT_INDEX_FILE", "GIT_DIR"]) Reflect.deleteProperty(process.env, name);
    }
    expect(project.worktrees()).to.have.lengthOf(2);
    project.git("worktree", "prune");
    rmSync(hook);
  });

  it("writes nothing into the repository, and knows its own commit", () => {
    const all = () => readdirSync(project.at(".git"), { recursive: true }).sort();
    const before = all();
    const { folder = "", remove } = checkOut(project.folder, "first");
    const said = execFileSync("git", ["describe", "--tags"], { cwd: folder, encoding: "utf8" });
    expect(all()).to.deep.equal(before);
    remove();
    expect(said.trim()).to.equal("first");
  });

  it("is there if the repository is another user's, also with a git that only believes its files", () => {
    // Ubuntu 22.04 has such a git.
    const script = `#!/bin/sh\nfor word; do case $word in safe.directory*) set -- "$@" core.pager=;; *) set -- "$@" "$word";; esac; shift; done\nGIT_TEST_ASSUME_DIFFERENT_OWNER=1 PATH=\${PATH#*:} exec git "$@"\n`;
    project.write("node_modules/tools/git", script, 0o755);
    const former = process.env["PATH"] ?? "";
    process.env["PATH"] = `${project.at("node_modules/tools")}:${former}`;
    try {
      expect(isDirty(project.folder)).to.equal(false);
      checkOut(project.folder, "first").remove();
    } finally {
      process.env["PATH"] = former;
    }
  });

  it("has the submodules as they were then", () => {
    const other = new DiffProject();
    other.write("address", "former");
    other.commit();
    project.git("-c", "protocol.file.allow=always", "submodule", "add", "-q", other.folder, "lib");
    project.commit();
    other.write("address", "new");
    other.commit();
    project.git("-C", "lib", "pull", "-q");
    project.commit();
    const { folder = "", remove } = checkOut(project.folder, "HEAD~1");
    const text = readFileSync(join(folder, "lib", "address"), "utf8");
    remove();
    expect(text).to.equal("former");
  });

  it("isn't there for what is no commit", () => {
    expect(() => checkOut(project.folder, "nowhere")).to.throw(
      'There is no commit "nowhere": name a branch',
    );
    expect(() => checkOut(project.folder, "--all")).to.throw('There is no commit "--all"');
    expect(() => checkOut(project.folder, "0".repeat(40))).to.throw(
      "name the one that it comes from",
    );
  });

  it("has no project before the first commit", () => {
    const other = new DiffProject();
    other.git("init", "--quiet");
    expect(checkOut(other.folder, "HEAD").folder).to.equal(undefined);
  });

  it("isn't there for a commit that a shallow clone lacks", () => {
    const clone = `${project.folder}-clone`;
    project.git("clone", "--quiet", "--depth=1", `file://${project.folder}`, clone);
    expect(() => checkOut(clone, "HEAD~1")).to.throw("this clone is shallow, so fetch it first");
    rmSync(clone, { recursive: true });
  });

  it("isn't there outside of a repository", () => {
    expect(() => checkOut(tmpdir(), "main")).to.throw("isn't in a git repository");
  });

  it("knows whether the working tree is another than its commit", () => {
    expect(isDirty(project.folder)).to.equal(false);
    project.write("untracked", "");
    expect(isDirty(project.folder)).to.equal(false);
    project.write("text", "third");
    expect(isDirty(project.folder)).to.equal(true);
  });
});
