import { cpSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import { expect } from "chai";
import { getPackagedBuildContext } from "../../components/image/buildContext";
import { projectRoot } from "../support/projectFiles";
import { runForOutput, runCommand } from "../support/util/runCommand";
import { createTempDir } from "../support/util/tempDir";

interface PackReport {
  files: { path: string }[];
}

// npm prints an array up to version 11, and an object keyed by package name since.
async function listPackedFiles(): Promise<string[]> {
  const args = ["pack", "--dry-run", "--json", "--ignore-scripts"];
  const report: unknown = JSON.parse(await runForOutput("npm", args, { cwd: projectRoot }));
  const reports = Object.values(report as Record<string, PackReport>);
  return reports.flatMap((report) => report.files.map((file) => file.path));
}

describe("npm package", () => {
  let files: string[];

  before(async () => {
    files = await listPackedFiles();
  });

  for (const [what, wanted] of [
    [
      "the sources that projects in other languages compile",
      ["PulumiPlugin.yaml", "tsconfig.json", "index.ts", "components/opennebula.ts", "schema.json"],
    ],
    [
      "the compiled library, its types and its commands",
      [
        "index.js",
        "index.d.ts",
        "components/opennebula.js",
        "plugin/main.js",
        "plugin/release.js",
        "plugin/provider.js",
        "cli/main.js",
        "cli/run.js",
        "cli/rootCommand.js",
        "cli/lib/util/compileCache.js",
        "cli/lib/evaluate/runtime/nodeRunner.js",
        "cli/lib/evaluate/runtime/originPreload.js",
        "cli/lib/temporary/program.js",
        "cli/commands/drill/program.js",
      ].map((file) => `bin/${file}`),
    ],
    ["the container image's build context", ["docker/Dockerfile", "docker/entrypoint"]],
    [
      "the runner for Python programs",
      ["cli/lib/evaluate/runtime/file_shield.py", "cli/lib/evaluate/runtime/program.py"],
    ],
    ["the README, license and changelog", ["README.md", "LICENSE", "CHANGELOG.md", "package.json"]],
  ] as const) {
    it(`contains ${what}`, () => {
      expect(files).to.include.members([...wanted]);
    });
  }

  it("has the same image build context as a clone", () => {
    const sources = files.filter((path) => /^docker[/](?![.])/.test(path));
    expect(sources.map((path) => path.slice("docker/".length)).sort()).to.deep.equal(
      getPackagedBuildContext().files.map(({ path }) => path),
    );
  });

  it("contains every module that its CLI files import", () => {
    for (const file of files.filter((path) => path.startsWith("bin/cli/"))) {
      const source = readFileSync(join(projectRoot, file), "utf8");
      for (const [, specifier = ""] of source.matchAll(/\b(?:require|import)\("(\.[^"]+)"\)/g)) {
        const target = createRequire(join(projectRoot, file)).resolve(specifier);
        expect(files, file).to.include(relative(projectRoot, target));
      }
    }
  });

  it("has a CLI bundle that never loads the Pulumi SDK's or a provider's index", () => {
    const source = readFileSync(join(projectRoot, "bin/cli/run.js"), "utf8");
    expect(source.match(/require\("@pulumi\/[a-z-]+"\)/g)).to.equal(null);
  });

  it("omits development files", () => {
    const development =
      /^(tests|docs|stack|bin\/stack)\/|^cli\/.+\.ts$|^bin\/cli\/.+\.d\.ts$|\.map$|tsbuildinfo$|^\./;
    expect(files.filter((path) => development.test(path))).to.deep.equal([]);
  });

  it("explains a failed build if NODE_ENV=production has omitted the compiler", async () => {
    const folder = createTempDir();
    cpSync(join(projectRoot, "scripts/build.mjs"), join(folder, "scripts/build.mjs"));
    const { code, stderr } = await runCommand("node", [join(folder, "scripts/build.mjs")]);
    expect(code).to.equal(1);
    expect(stderr).to.match(/^The compiler isn't installed, .*`npm ci --include=dev`[.]\n$/);
  });

  it("is resolved the same way by every consumer (publint)", async () => {
    const script = join(projectRoot, "node_modules/publint/src/cli.js");
    const args = [script, "--strict", "--pack=false", projectRoot];
    const { code, stdout, stderr } = await runCommand(process.execPath, args);
    expect(code, stdout + stderr).to.equal(0);
  });
});
