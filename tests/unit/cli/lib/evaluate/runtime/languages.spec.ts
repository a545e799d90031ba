import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { runByHost } from "../../../../../../cli/lib/evaluate/runtime/languageHost";
import {
  type Command,
  commandFor,
  type Launch,
  placeOf,
} from "../../../../../../cli/lib/evaluate/runtime/languages";
import { startService } from "../../../../../../cli/lib/evaluate/runtime/pluginProcess";
import type { Ending } from "../../../../../../cli/lib/evaluate/runtime/runProgram";
import { readProject } from "../../../../../../cli/lib/yaml/projectFile";
import { projectFolder } from "../../../../../support/projectFiles";
import { siteOf } from "../../../../../support/resources";
import { type Scratch, scratchForEach } from "../../../../../support/scratch";

const address = "127.0.0.1:1";

/** A program of the project in a folder; by default, what the project itself runs. */
function launchOf(folder: Scratch, runtime: string, more = "", program?: string): Launch {
  folder.write("Pulumi.yaml", `name: cloud\nruntime: ${runtime}\n${more}`);
  const project = readProject(folder.path);
  const { folder: place, entry } = placeOf(project);
  const site = siteOf({ folder: place, config: { "cloud:a": "b" }, secretKeys: ["cloud:a"] });
  return { ...site, project, program: program ?? entry, traces: false };
}

describe("the command that runs a program", () => {
  const folder = scratchForEach();

  function command(runtime: string, more = "", program?: string): Command {
    const found = commandFor(launchOf(folder, runtime, more, program), address);
    if ("host" in found) throw new Error(`${runtime} is run by ${found.host}.`);
    return found;
  }

  it("tells each language where the monitor is, and the configuration", () => {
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

  it("doesn't give a program what only the job may do", () => {
    process.env["GITHUB_TOKEN"] = "ghs_x";
    const { env } = command("go");
    expect(env).to.include({ PATH: process.env["PATH"] }).and.not.have.property("GITHUB_TOKEN");
  });

  const python = join(projectFolder, "cli/lib/evaluate/runtime/program.py");
  for (const [runtime, file, ...expected] of [
    ["go", "", "go", "run", "."],
    ["{ name: go, options: { binary: bin/cloud } }", "", "./bin/cloud"],
    ["dotnet", "", "dotnet", "run"],
    ["java", "", "mvn", "--batch-mode", "--no-transfer-progress", "-q", "compile", "exec:java"],
    ["java", "build.gradle", "gradle", "run", "--console=plain", "--quiet"],
    ["{ name: java, options: { binary: a.jar } }", "", "java", "-jar", "./a.jar"],
    ["python", "", "python3", "-u", python, ".", "."],
    ["python", "venv/bin/python", "./venv/bin/python", "-u", python, ".", "."],
    [
      "{ name: python, options: { virtualenv: other } }",
      "other/bin/python",
      ...["./other/bin/python", "-u", python, ".", "."],
    ],
  ] as const) {
    it(`is ${expected[0]} for ${runtime}${file && `, with ${file}`}`, () => {
      if (file !== "") folder.write(file);
      const { file: tool, args } = command(runtime);
      const words = [tool, ...args].map((word) => word.replace(folder.path, "."));
      expect(words).to.deep.equal(expected);
    });
  }

  it("is Bun with the SDK's own runner, which reads TypeScript", () => {
    folder.write("index.ts");
    folder.write("node_modules/@pulumi/pulumi/package.json", "{}");
    const { file, args } = command("bun", "main: index.ts\n");
    expect(file).to.equal("bun");
    expect(args[0]).to.contain(join("@pulumi", "pulumi", "cmd", "run"));
    expect(args).to.include("--monitor=127.0.0.1:1").and.include("index.ts");
    expect(() => command("bun", "main: other.ts\n")).to.throw("other.ts doesn't exist");
  });

  it("compiles TypeScript, and leaves JavaScript alone", () => {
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
      join(projectFolder, "bin/cli/lib/evaluate/runtime/nodeRunner.js"),
    );
  });

  it("has the options of Node that the project names", () => {
    folder.write("node_modules/@pulumi/pulumi/package.json", "{}");
    folder.write("index.js");
    const options = "{ name: nodejs, options: { nodeargs: '--import=tsx' } }";
    expect(command(options).args).to.include("--import=tsx");
  });

  it("names what is missing", () => {
    expect(() => command("cobol")).to.throw(
      "The runtime is cobol, which takes the language host pulumi-language-cobol",
    );
    expect(() => command("nodejs", "main: bin/index.js")).to.throw("has it been compiled?");
    folder.write("index.js");
    expect(() => command("nodejs")).to.throw("install the project's packages first");
    rmSync(folder.at("index.js"));
    folder.write("index.ts");
    folder.write("node_modules/@pulumi/pulumi/package.json", "{}");
    folder.write("node_modules/typescript/package.json", '{ "version": "7.0.2" }');
    expect(() => command("nodejs", "main: index.ts")).to.throw(
      /^TypeScript 7\.0\.2 is installed, .*; install TypeScript 5 or 6, or .*--program\.$/,
    );
  });

  it("runs where the program is, as `pulumi up` does", () => {
    folder.write("deep/main.js");
    command("python", "main: deep");
    expect(placeOf(readProject(folder.path))).to.deep.equal({
      folder: folder.at("deep"),
      entry: ".",
    });
    command("python", "main: deep/main.js");
    expect(placeOf(readProject(folder.path)).entry).to.equal("main.js");
  });
});

// A host that answers with what it is asked, or with what the program's file says.
const host = `#!${process.execPath}
const { createRequire } = require("node:module");
const required = createRequire(${JSON.stringify(join(projectFolder, "package.json"))});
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

describe("a program that its language's host runs", () => {
  const folder = scratchForEach();
  const run = (program: string): Promise<Ending> => {
    const file = folder.write("host", host, 0o755);
    return runByHost(file, launchOf(folder, "cobol", "", program), address);
  };

  it("is told what the engine tells, and fails with the host's words", async () => {
    const { code, errorOutput } = await run(".");
    expect(code).to.equal(1);
    expect(JSON.parse(errorOutput)).to.deep.equal({
      ...{ stack: "s", dryrun: true, program: ".", configMap: [["cloud:a", "b"]] },
      ...{ engine: address, monitorAddress: address, loaderTarget: address },
    });
  });

  it("ends well, or fails with what the host has written where its answer says nothing", async () => {
    expect(await run("good")).to.include({ code: 0 });
    expect(await run("bail")).to.deep.equal({ code: 1, errorOutput: "said before\n" });
  });

  it("fails with the reason why the host didn't start", async () => {
    const service = startService(process.execPath, ["-e", 'console.error("no such luck")'], ".");
    expect(await service.catch(String)).to.equal(
      "Failure: node ended before it printed its port. no such luck",
    );
  });
});
