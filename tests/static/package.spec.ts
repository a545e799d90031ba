import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { ownBuildContext } from "../../components/image/buildContext";
import { outputOf, runCommand } from "../support/command";
import { projectFolder } from "../support/projectFiles";
import { temporaryFolder } from "../support/scratch";

interface PackReport {
  files: { path: string }[];
}

// npm's answer is a list up to version 11 and keyed by package name since.
async function packedFiles(): Promise<string[]> {
  const args = ["pack", "--dry-run", "--json", "--ignore-scripts"];
  const answer: unknown = JSON.parse(await outputOf("npm", args, { cwd: projectFolder }));
  const reports = Object.values(answer as Record<string, PackReport>);
  return reports.flatMap((report) => report.files.map((file) => file.path));
}

describe("npm package", () => {
  let files: string[];

  before(async () => {
    files = await packedFiles();
  });

  for (const [what, wanted] of [
    [
      "what other languages' projects compile anew",
      ["PulumiPlugin.yaml", "tsconfig.json", "index.ts", "components/opennebula.ts", "schema.json"],
    ],
    [
      "the compiled library, its types and its commands",
      [
        "index.js",
        "index.d.ts",
        "components/opennebula.js",
        "cli/main.js",
        "cli/opennebulaDiff.js",
        "cli/opennebulaRehearse.js",
      ].map((file) => `bin/${file}`),
    ],
    ["what the image is built from", ["docker/Dockerfile", "docker/entrypoint"]],
    ["what rehearses programs in Python", ["cli/lib/evaluate/runtime/program.py"]],
    ["what a reader looks for", ["README.md", "LICENSE", "CHANGELOG.md", "package.json"]],
  ] as const) {
    it(`brings ${what}`, () => {
      expect(files).to.include.members([...wanted]);
    });
  }

  it("makes the same image as a clone", () => {
    const sources = files.filter((path) => /^docker[/](?![.])/.test(path));
    expect(sources.map((path) => path.slice("docker/".length)).sort()).to.deep.equal(
      ownBuildContext().files.map(({ path }) => path),
    );
  });

  it("leaves out what only this project's own work needs", () => {
    const own =
      /^(tests|docs|stack|bin\/stack)\/|^cli\/.+\.ts$|^bin\/cli\/.+\.d\.ts$|\.map$|tsbuildinfo$|^\./;
    expect(files.filter((path) => own.test(path))).to.deep.equal([]);
  });

  it("says what to do in a clone without the compiler, which NODE_ENV=production leaves out", async () => {
    const folder = temporaryFolder();
    cpSync(join(projectFolder, "scripts/build.mjs"), join(folder, "scripts/build.mjs"));
    const { code, stderr } = await runCommand("node", [join(folder, "scripts/build.mjs")]);
    expect(code).to.equal(1);
    expect(stderr).to.match(/^The compiler isn't installed, .*`npm ci --include=dev`[.]\n$/);
  });

  it("is resolved the same way by every consumer (publint)", async () => {
    const script = join(projectFolder, "node_modules/publint/src/cli.js");
    const args = [script, "--strict", "--pack=false", projectFolder];
    const { code, stdout, stderr } = await runCommand(process.execPath, args);
    expect(code, stdout + stderr).to.equal(0);
  });
});
