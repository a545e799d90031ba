import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../../../support/projectFiles";
import { type CommandResult, runCommand } from "../../../support/util/runCommand";
import { createTempDir } from "../../../support/util/tempDir";

const name = "opennebula-kubernetes";

async function run(cwd: string, command: string, args: readonly string[], env = process.env) {
  const result = await runCommand(command, args, { cwd, env, seconds: 240 });
  expect(result.code, result.stderr).to.equal(0);
  return result;
}

describe("release with Changesets", function () {
  this.timeout(600_000);
  const directory = createTempDir();

  const npm = (...args: string[]): Promise<CommandResult> => run(directory, "npm", args);
  const git = async (...args: string[]): Promise<string> =>
    (await run(directory, "git", args)).stdout.trim();
  const read = (file: string): string => readFileSync(join(directory, file), "utf8");
  const readVersion = (file: string): unknown =>
    (JSON.parse(read(file)) as { version: unknown }).version;

  before(async () => {
    await git("clone", "--quiet", projectRoot, ".");
    symlinkSync(join(projectRoot, "node_modules"), join(directory, "node_modules"));
    await git("config", "user.name", "Release");
    await git("config", "user.email", "release@example.net");
    writeFileSync(
      join(directory, ".changeset", "one.md"),
      `---\n"${name}": major\n---\n\nA change.\n`,
    );
    await git("add", ".changeset");
    await git("commit", "--quiet", "--message", "Change something");
    await npm("run", "release:version");
  });

  it("bumps the version in every file that contains it", async () => {
    for (const file of ["package.json", "package-lock.json", "schema.json"]) {
      expect(readVersion(file), file).to.equal("1.0.0");
    }
    const changed = (await git("status", "--porcelain", "--untracked-files=no")).split("\n");
    expect(changed.map((line) => line.trim())).to.have.members([
      "D .changeset/one.md",
      ...[
        "CHANGELOG.md",
        "README.md",
        "docs/getting-started/demo.md",
        "docs/installation-configuration.md",
        "package-lock.json",
        "package.json",
        "schema.json",
        "examples/template/package.json",
      ].map((file) => `M ${file}`),
    ]);
  });

  it("dates the latest changelog section and uses it as the release notes", async () => {
    const [heading = ""] = /^## .*$/m.exec(read("CHANGELOG.md")) ?? [];
    expect(heading).to.match(/^## \[1\.0\.0\] - \d{4}-\d\d-\d\d$/);
    const { stdout } = await run(directory, "npx", [
      "tsx",
      "scripts/release/changelog.ts",
      "--notes",
    ]);
    expect(stdout).to.contain("### What you have to do");
    expect(read("CHANGELOG.md")).to.contain(stdout.trim());
  });

  it("publishes with public access and the tag latest (dry run)", async () => {
    const { stdout, stderr } = await npm("publish", "--dry-run", "--ignore-scripts");
    expect(stdout).to.contain(`+ ${name}@1.0.0`);
    expect(stderr).to.contain("with tag latest and public access (dry-run)");
  });

  it("creates the Git tag and reports it to the GitHub action", async () => {
    const [tool = ""] = /@changesets\/cli@\S+/.exec(read("package.json")) ?? [];
    const outputFile = join(directory, "output.ndjson");
    const withOutput = { ...process.env, CHANGESETS_OUTPUT: outputFile };
    await run(directory, "npx", ["--yes", tool, "git-tag"], withOutput);
    expect(await git("tag", "--list", "v1*")).to.equal("v1.0.0");
    expect(readFileSync(outputFile, "utf8")).to.contain("v1.0.0");
  });
});
