import { expect } from "chai";
import { useTools } from "../support/mocha/tools";
import {
  listDockerfiles,
  listNewCFiles,
  listNewPythonFiles,
  listShellScripts,
  listWorkflows,
  projectRoot,
} from "../support/projectFiles";
import { findInstalledCommand } from "../support/tools/toolbox";
import { type CommandResult, runCommand } from "../support/util/runCommand";
import { useTempDir } from "../support/util/tempDir";

interface Linter {
  readonly command: readonly [name: string, ...options: string[]];
  readonly listFiles: () => string[];
  /** A file that the linter must reject. It proves the setup of a linter that may have no file to check. */
  readonly faulty?: readonly [name: string, text: string, finding: RegExp];
}

// Without its cache, RuboCop can take ten minutes while the containers of other levels occupy the CPUs.
const timeoutSeconds = 1200;

const ruffOptions = ["--no-cache", "--isolated", "--target-version=py315", "--line-length=120"];

const linters: readonly Linter[] = [
  {
    command: ["shellcheck", "--external-sources", "--source-path=docker/library:docker/caretaker"],
    listFiles: listShellScripts,
  },
  { command: ["shfmt", "-i", "2", "-d"], listFiles: listShellScripts },
  { command: ["rubocop", "--format=clang"], listFiles: () => ["."] },
  { command: ["hadolint"], listFiles: listDockerfiles },
  { command: ["actionlint"], listFiles: listWorkflows },
  {
    command: [
      "cppcheck",
      "--quiet",
      "--error-exitcode=1",
      "--language=c",
      "--inline-suppr",
      "--enable=warning,style,performance,portability",
    ],
    listFiles: listNewCFiles,
    faulty: [
      "a.c",
      "int get(void) {\n  int a[1] = {0};\n  return a[1];\n}\n",
      /arrayIndexOutOfBounds/,
    ],
  },
  {
    command: ["ruff", "check", ...ruffOptions, "--extend-select=B,E,I,UP,W"],
    listFiles: listNewPythonFiles,
    faulty: ["a.py", "import os\n", /F401/],
  },
  {
    command: ["mypy", "--strict", "--cache-dir=/dev/null", "--ignore-missing-imports"],
    listFiles: () => listNewPythonFiles().filter((path) => !path.startsWith("tests/")),
    faulty: ["a.py", "def get(a):\n    return a\n", /no-untyped-def/],
  },
];

function lint(
  [name, ...options]: Linter["command"],
  files: readonly string[] = [],
): Promise<CommandResult> {
  return runCommand(name, [...options, ...files], { cwd: projectRoot, seconds: timeoutSeconds });
}

function expectSuccess({ code, stdout, stderr }: CommandResult): void {
  if (code !== 0) throw new Error(stdout + stderr);
}

describe("lint", function () {
  this.timeout((timeoutSeconds + 20) * 1000);
  const directory = useTempDir();

  it("passes `npm run lint`", async () => {
    expectSuccess(await lint(["npm", "run", "--silent", "lint"]));
  });

  if (process.env["OPENNEBULA_TEST_LINTERS"] === "required") {
    it("has every linter", () => {
      const names = linters.map(({ command: [name] }) => name);
      const missing = names.filter((name) => findInstalledCommand(name) === undefined);
      expect(missing, "linters that .ci/tools didn't install").to.deep.equal([]);
    });
  }

  for (const { command, listFiles, faulty } of linters) {
    describe(command[0], () => {
      useTools(command[0]);

      const files = listFiles();
      if (files.length > 0) {
        it("accepts the project's files", async () => {
          expectSuccess(await lint(command, files));
        });
      }

      if (faulty !== undefined) {
        it("rejects a faulty file", async () => {
          const [name, text, finding] = faulty;
          const { code, stdout, stderr } = await lint(command, [directory.write(name, text)]);
          expect(stdout + stderr).to.match(finding);
          expect(code).to.equal(1);
        });
      }
    });
  }
});
