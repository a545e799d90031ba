import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { runWithLanguageHost } from "../../../../../../cli/lib/evaluate/monitor/languageHost";
import {
  type ProgramCommand,
  buildProgramCommand,
  type ProgramLaunch,
  resolveEntryPoint,
} from "../../../../../../cli/lib/evaluate/runtime/languages";
import {
  type ProgramResult,
  startPluginProcess,
} from "../../../../../../cli/lib/evaluate/runtime/process";
import { readProject } from "../../../../../../cli/lib/yaml/project";
import { expectError, expectRejection } from "../../../../../support/mocha/errors";
import { projectRoot } from "../../../../../support/projectFiles";
import { buildEvaluationContext } from "../../../../../support/pulumi/evaluationBuilders";
import { type TempDir, useTempDir } from "../../../../../support/util/tempDir";

const address = "127.0.0.1:1";

/** Writes a project and returns its launch settings. `program` defaults to the project's entry point. */
function createLaunch(
  folder: TempDir,
  runtime: string,
  more = "",
  program?: string,
): ProgramLaunch {
  folder.write("Pulumi.yaml", `name: cloud\nruntime: ${runtime}\n${more}`);
  const project = readProject(folder.path);
  const { folder: directory, entry } = resolveEntryPoint(project);
  const site = buildEvaluationContext({
    cwd: directory,
    config: { "cloud:a": "b" },
    secretKeys: ["cloud:a"],
  });
  return { ...site, project, program: program ?? entry, traces: false };
}

describe("buildProgramCommand", () => {
  const folder = useTempDir();

  function command(runtime: string, more = "", program?: string): ProgramCommand {
    const found = buildProgramCommand(createLaunch(folder, runtime, more, program), address);
    if ("host" in found) throw new Error(`${runtime} is run by ${found.host}.`);
    return found;
  }

  it("passes the monitor address and the configuration in the environment", () => {
    const { env } = command("go");
    expect(env).to.include({
      PULUMI_MONITOR: address,
      PULUMI_PROJECT: "cloud",
      PULUMI_STACK: "s",
      PULUMI_DRY_RUN: "true",
      PULUMI_CONFIG: '{"cloud:a":"b"}',
      PULUMI_CONFIG_SECRET_KEYS: '["cloud:a"]',
    });
  });

  it("withholds the CI job's credentials from the program", () => {
    process.env["GITHUB_TOKEN"] = "ghs_x";
    const { env } = command("go");
    expect(env).to.include({ PATH: process.env["PATH"] }).and.not.have.property("GITHUB_TOKEN");
  });

  const python = join(projectRoot, "cli/lib/evaluate/runtime/program.py");
  for (const [runtime, file, ...expected] of [
    ["go", "", "go", "run", "."],
    ["{ name: go, options: { binary: bin/cloud } }", "", "./bin/cloud"],
    ["dotnet", "", "dotnet", "run"],
    ["java", "", "mvn", "--batch-mode", "--no-transfer-progress", "-q", "compile", "exec:java"],
    ["java", "build.gradle", "gradle", "run", "--console=plain", "--quiet"],
    ["java", "settings.gradle.kts", "gradle", "run", "--console=plain", "--quiet"],
    ["{ name: java, options: { binary: a.jar } }", "", "java", "-jar", "./a.jar"],
    ["python", "", "python3", "-u", python, ".", "."],
    ["python", "venv/bin/python", "./venv/bin/python", "-u", python, ".", "."],
    [
      "{ name: python, options: { virtualenv: other } }",
      "other/bin/python",
      ...["./other/bin/python", "-u", python, ".", "."],
    ],
    [
      "{ name: python, options: { toolchain: uv } }",
      ".venv/bin/python",
      ...["./.venv/bin/python", "-u", python, ".", "."],
    ],
  ] as const) {
    it(`runs ${expected[0]} for ${runtime}${file && ` with ${file}`}`, () => {
      if (file !== "") folder.write(file);
      const { file: tool, args } = command(runtime);
      const argv = [tool, ...args].map((arg) => arg.replace(folder.path, "."));
      expect(argv).to.deep.equal(expected);
    });
  }

  it("doesn't fall back to the system's Python if the toolchain's environment is missing", () => {
    folder.write("uv.lock");
    expect(expectError(() => command("python"), "ProgramNotFound").message).to.contain("uv sync");
  });

  it("runs Bun with the SDK's runner", () => {
    folder.write("index.ts");
    folder.write("node_modules/@pulumi/pulumi/package.json", "{}");
    const { file, args } = command("bun", "main: index.ts\n");
    expect(file).to.equal("bun");
    expect(args[0]).to.contain(join("@pulumi", "pulumi", "cmd", "run"));
    expect(args).to.include("--monitor=127.0.0.1:1").and.include("index.ts");
    expect(
      expectError(() => command("bun", "main: other.ts\n"), "ProgramNotFound").message,
    ).to.contain("other.ts");
  });

  it("compiles TypeScript but not JavaScript", () => {
    for (const name of ["@pulumi/pulumi", "typescript"]) {
      folder.write(`node_modules/${name}/package.json`, '{ "version": "5.9.0" }');
    }
    folder.write("index.ts");
    expect(command("nodejs").env["PULUMI_NODEJS_TYPESCRIPT"]).to.equal("true");
    expect(command("nodejs", "", "index.ts").args.at(-1)).to.equal("index.ts");
    folder.write("index.js");
    const compiled = command("nodejs", "", "index.js");
    expect(compiled.env).not.to.have.property("PULUMI_NODEJS_TYPESCRIPT");
    expect(compiled.args).to.include(
      join(projectRoot, "bin/cli/lib/evaluate/runtime/nodeRunner.js"),
    );
  });

  it("passes the project's nodeargs to Node.js", () => {
    folder.write("node_modules/@pulumi/pulumi/package.json", "{}");
    folder.write("index.js");
    const options = "{ name: nodejs, options: { nodeargs: '--import=tsx' } }";
    expect(command(options).args).to.include("--import=tsx");
  });

  it("reports a missing language host, program, SDK or compiler API", () => {
    const getMessage = (code: string, runtime: string, more = ""): string =>
      expectError(() => command(runtime, more), code).message;
    expect(getMessage("LanguageHostNotFound", "cobol")).to.contain("pulumi-language-cobol");
    expect(getMessage("ProgramNotFound", "nodejs", "main: bin/index.js")).to.contain("Compile");
    folder.write("index.js");
    expect(getMessage("SdkNotFound", "nodejs")).to.contain("npm install");
    rmSync(folder.resolve("index.js"));
    folder.write("index.ts");
    folder.write("node_modules/@pulumi/pulumi/package.json", "{}");
    folder.write("node_modules/typescript/package.json", '{ "version": "7.0.2" }');
    expect(getMessage("UnsupportedTypeScriptVersion", "nodejs", "main: index.ts")).to.match(
      /7\.0\.2.*TypeScript 5 or 6.*--program/,
    );
  });

  it("uses the same working directory as `pulumi up`", () => {
    folder.write("deep/main.js");
    command("python", "main: deep");
    expect(resolveEntryPoint(readProject(folder.path))).to.deep.equal({
      folder: folder.resolve("deep"),
      entry: ".",
    });
    command("python", "main: deep/main.js");
    expect(resolveEntryPoint(readProject(folder.path)).entry).to.equal("main.js");
  });
});

// A fake language host. Depending on the entry point, it succeeds, bails, or returns the request as its error.
const host = `#!${process.execPath}
const { createRequire } = require("node:module");
const required = createRequire(${JSON.stringify(join(projectRoot, "package.json"))});
const { Server, ServerCredentials } = required("@grpc/grpc-js");
const { LanguageRuntimeService } = required("@pulumi/pulumi/proto/language_grpc_pb");
const { RunResponse } = required("@pulumi/pulumi/proto/language_pb");
const server = new Server();
const run = ({ request }, answer) => {
  const { stack, dryrun, monitorAddress, loaderTarget, configMap, info } = request.toObject();
  const program = info.entryPoint;
  if (program === "bail") console.error("said before");
  const told = { stack, dryrun, monitorAddress, loaderTarget, configMap, program, engine: process.argv[2] };
  const error = program === "good" || program === "bail" ? "" : JSON.stringify(told);
  answer(null, new RunResponse().setError(error).setBail(program === "bail"));
};
server.addService(LanguageRuntimeService, { run });
server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (_, port) => console.log(port));
`;

describe("runWithLanguageHost", () => {
  const folder = useTempDir();
  const run = (program: string): Promise<ProgramResult> => {
    const file = folder.write("host", host, 0o755);
    return runWithLanguageHost(file, createLaunch(folder, "cobol", "", program), address);
  };

  it("sends the same request as the engine, and returns the host's error", async () => {
    const { code, errorOutput } = await run(".");
    expect(code).to.equal(1);
    expect(JSON.parse(errorOutput)).to.deep.equal({
      stack: "s",
      dryrun: true,
      program: ".",
      configMap: [["cloud:a", "b"]],
      ...{
        engine: address,
        monitorAddress: address,
        loaderTarget: address,
      },
    });
  });

  it("succeeds, or falls back to the host's stderr if the response has no error message", async () => {
    expect(await run("good")).to.include({ code: 0 });
    expect(await run("bail")).to.deep.equal({ code: 1, errorOutput: "said before\n" });
  });

  it("reports the stderr of a host that fails to start", async () => {
    const service = startPluginProcess(
      process.execPath,
      ["-e", 'console.error("no such luck")'],
      ".",
    );
    const { message } = await expectRejection(service, "PluginExited");
    expect(message).to.match(/^node .* no such luck$/);
  });
});
